package dev.clockwise.cli.adopt;

/**
 * What {@code clockwise adopt} made.
 *
 * @param rule the name of the new rule
 * @param points how many points or slots the nodes name
 * @param pointField what the document calls them
 * @param epoch the new epoch
 * @param countedKeys how many keys were compared; 0 if the proof is exact
 */
record AdoptReport(String rule, long points, String pointField, long epoch, int countedKeys) {}
