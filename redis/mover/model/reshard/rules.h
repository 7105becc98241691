// The protocol rules, each of which can be disabled, and the options of the model. In rule names, S is the source and
// T the target. To "seal" a server is to raise its fence and then kill its outdated connections.
#pragma once

enum Rule {
  // A new connection sets its client name before it reads the fence (C1).
  NAME_FIRST,
  // A new connection is not used if the server's fence is above its topology version (C1).
  OBEY_FENCE,
  // If the fence is missing, a new connection checks its version against the store (C2).
  ABSENT_FENCE,
  // A fence from before a server restart is treated as missing (C2). If disabled: an old fence is trusted.
  RUN_ID,
  // The targets are sealed before the copy starts (M2). If disabled: only during the hold.
  SEAL_T_FIRST,
  // Sealing a target raises its fence (M2).
  FENCE_T,
  // Sealing a target kills the connections of other movers (M2).
  KILL_T,
  // Sealing during the hold raises the fences (M6).
  FENCE_S,
  // Sealing during the hold kills the connections of outdated routers (M6).
  KILL_S,
  // Sealing during the hold covers the targets as well as the sources (M6).
  SEAL_BOTH,
  // The connections to kill are listed after the fence is raised (M2, M6).
  LIST_AFTER,
  // A mover kills its own abandoned connection before it writes to the target again (M4).
  OWN_LOST,
  // A mover connects only under a version that it published itself (M1). If disabled: under the latest version.
  OWN_VERSION,
  // Values that the targets already have for the moving keys are deleted (M3).
  CLEAN_T,
  // Keys that change during the copy are copied again (M4).
  TRACK,
  // A PING on each tracking connection completes the dirty set before the last copy (M7).
  PING,
  // A key is removed from the dirty set before it is read, not after (M4).
  STRIKE_FIRST,
  // The copy restarts if a tracking connection is lost (M4). If disabled: tracking resumes and the copy continues.
  RETRACK,
  // The copy restarts if a target is flushed (M4).
  FLUSH_T,
  // The cutover is a compare-and-set (M8).
  CAS,
  // The mover writes nothing to a target after proposing the cutover (M8).
  SWITCH_LAST,
  // During the hold, routers queue commands for moving keys (R1).
  HOLD,
  // Leftover keys are deleted only while the document's state is {@code plain} (M9).
  CLEAN_PLAIN,
  // A copy keeps the key's expiry time (M4).
  ABSTTL,
  // A write that may have been sent is never retried (C3).
  NO_RESEND,
  // Any process may cancel a move before the cutover.
  ABANDON,
  RULE_COUNT
};

static const char* RULE_NAMES[RULE_COUNT] = {
    "NAME_FIRST", "OBEY_FENCE",  "ABSENT_FENCE", "RUN_ID",     "SEAL_T_FIRST", "FENCE_T",     "KILL_T",
    "FENCE_S",    "KILL_S",      "SEAL_BOTH",    "LIST_AFTER", "OWN_LOST",     "OWN_VERSION", "CLEAN_T",
    "TRACK",      "PING",        "STRIKE_FIRST", "RETRACK",    "FLUSH_T",      "CAS",         "SWITCH_LAST",
    "HOLD",       "CLEAN_PLAIN", "ABSTTL",       "NO_RESEND",  "ABANDON"};
static bool enabled[RULE_COUNT], fineGrained, allowPauses, useSymmetry = true;
static int routerCount = 2, moverCount = 2;
