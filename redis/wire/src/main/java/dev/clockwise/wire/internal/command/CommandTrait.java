package dev.clockwise.wire.internal.command;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The properties of commands that Redis does not report, each with the commands that have it. A name may start or end
 * with {@code *}, which matches any text. {@link CommandSpec#has} answers from a set that is computed once.
 */
public enum CommandTrait {
    // Connections

    /** A client may send it before it has logged in. */
    ALLOWED_BEFORE_AUTH("auth hello quit reset"),
    /** A RESP2 subscriber may send it, besides the subscription commands. */
    ALLOWED_WHILE_SUBSCRIBED("ping quit reset"),
    /** Runs immediately even inside MULTI. */
    BYPASSES_TRANSACTION("quit reset"),
    /** May be queued in MULTI, although the router otherwise answers or broadcasts it. */
    QUEUED_WITHOUT_KEYS("ping echo time select unwatch script|load"),
    /** Would change a shared connection for all its callers. */
    CHANGES_CONNECTION("auth hello quit reset client|setname"),
    /** The router answers it only after the client's earlier commands. */
    WAITS_FOR_EARLIER_REPLIES("auth hello reset script|exists"),
    /** Stock clients try it when they connect, and continue if it fails, so that needs no warning. */
    CLIENT_PROBE("hello info config|get client|id client|capa client|setinfo client|setname"
            + " client|maint_notifications cluster cluster|* command command|*"),
    /** Ends subscriptions. */
    UNSUBSCRIBES("unsubscribe punsubscribe sunsubscribe"),

    // Commands for all nodes

    /** Deletes all keys of one or all databases. */
    FLUSHES("flushall flushdb"),
    /** Reads the selected database without naming a key. */
    READS_WHOLE_DATABASE("scan keys randomkey dbsize"),
    /** Client libraries send it before a script, whatever its keys are. */
    SKIPS_UNREACHABLE_NODES("script|load"),
    /** Client libraries add it to pipelines, and it neither reads nor writes keys. */
    UNORDERED_BROADCAST("script|load config|get"),
    /** Reads or resets the slow log, which shows other clients' arguments. */
    USES_SLOW_LOG("slowlog|*"),
    /** A replica or a monitoring tool sends it to receive the server's commands. */
    STREAMS_COMMANDS("monitor sync psync replconf"),

    // Scripts

    /** Runs a script or function. */
    RUNS_SCRIPT("eval eval_ro evalsha evalsha_ro fcall fcall_ro"),
    /** Runs a script, not a function. */
    EVALUATES_SCRIPT("eval eval_ro evalsha evalsha_ro"),
    /** Adds a script or functions to a server. */
    LOADS_SCRIPT("script|load function|load function|restore"),
    /** Adds or removes scripts or functions. */
    CHANGES_SCRIPTS("script|load script|flush function|load function|restore function|delete function|flush"),

    // Reads

    /** The near cache can store its reply. */
    CACHEABLE("get hget hgetall"),
    /**
     * Updates or reports state that Redis does not replicate: access times, memory layout, and the delivery counts and
     * idle times of consumer groups, which DUMP also contains.
     */
    PRIMARY_ONLY("touch pfcount dump memory|usage object|encoding object|freq object|idletime object|refcount"
            + " xinfo|consumers xinfo|groups xinfo|stream xpending"),
    /** Reads one key at an unbounded cost, because a negative count repeats elements. */
    UNBOUNDED_READ("srandmember hrandfield zrandmember"),
    /** Tools send it for every key, so it says nothing about the application. */
    INSPECTS_KEY("type ttl pttl dump memory|usage object|*"),

    // Queues

    /** Takes elements from a queue, as a worker does to get a job. */
    POPS("lpop rpop spop lmpop zmpop zpopmin zpopmax lmove rpoplpush xreadgroup blpop brpop blmpop bzmpop"
            + " bzpopmin bzpopmax blmove brpoplpush"),
    /** Moves an element from its first key to its second. */
    MOVES_LIST_ELEMENT("lmove blmove rpoplpush brpoplpush"),
    /** Blocks for the seconds in its first argument. */
    TIMEOUT_IS_FIRST("blmpop bzmpop"),
    /** Blocks for the seconds in its last argument. */
    TIMEOUT_IS_LAST("blpop brpop brpoplpush blmove bzpopmin bzpopmax"),
    /** Blocks for the milliseconds in its BLOCK option. */
    TIMEOUT_IS_BLOCK_OPTION("xread xreadgroup"),
    /** The router does not split it, but a client can replace it with one command for each key. */
    SEPARABLE("blpop brpop bzpopmin bzpopmax lmpop zmpop blmpop bzmpop xread xreadgroup json.mget json.mset"
            + " ts.madd"),

    // Writes

    /** Sets or removes a key's expiry. */
    CHANGES_ONLY_EXPIRY("expire pexpire expireat pexpireat persist"),
    /** Adds no element to an existing value: it replaces its target, or creates a consumer group or consumer. */
    ADDS_NO_ELEMENTS(
            "getset copy bitop sort georadius georadiusbymember xgroup|create xgroup|createconsumer restore *store"),
    /** Changes the hash fields that it lists, each followed by a value. */
    TAKES_FIELD_VALUE_PAIRS("hset hmset hsetnx hincrby hincrbyfloat"),
    /** Changes only members or fields that are among its arguments. */
    TAKES_MEMBER_LIST("sadd srem zrem hdel hgetdel hgetex hsetex hexpire hpexpire hexpireat hpexpireat hpersist");

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable set
    private final Set<String> names;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> wildcards;

    CommandTrait(String commands) {
        names = Set.of(commands.split(" ", -1));
        wildcards = names.stream().filter(name -> name.contains("*")).toList();
    }

    static Set<CommandTrait> of(String command) {
        Set<CommandTrait> traits = EnumSet.allOf(CommandTrait.class);
        traits.removeIf(trait -> !trait.appliesTo(command));
        return traits;
    }

    /** Tests a name in the form of {@link CommandSpec#name}, where there is no spec to ask, as in a MONITOR line. */
    public boolean appliesTo(String command) {
        for (String wildcard : wildcards) {
            if (wildcard.startsWith("*")
                    ? command.endsWith(wildcard.substring(1))
                    : command.startsWith(wildcard.substring(0, wildcard.length() - 1))) {
                return true;
            }
        }
        return names.contains(command);
    }

    Set<String> names() {
        return names;
    }
}
