package dev.clockwise.wire.internal.command;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Identifies the commands that have code of their own. What several commands share is a {@link CommandTrait}. */
public enum CommandId {
    ACL_WHOAMI("acl|whoami"),
    AUTH,
    CLIENT,
    CLIENT_GETNAME("client|getname"),
    CLIENT_ID("client|id"),
    CLIENT_INFO("client|info"),
    CLIENT_LIST("client|list"),
    CLIENT_SETINFO("client|setinfo"),
    CLIENT_SETNAME("client|setname"),
    CONFIG_GET("config|get"),
    CONFIG_SET("config|set"),
    DBSIZE,
    DISCARD,
    ECHO,
    EVAL,
    EVAL_RO,
    EVALSHA,
    EVALSHA_RO,
    EXEC,
    FLUSHALL,
    FLUSHDB,
    FUNCTION_KILL("function|kill"),
    GEOADD,
    GET,
    HELLO,
    HGETALL,
    INFO,
    KEYS,
    MEMORY_USAGE("memory|usage"),
    MGET,
    MODULE_LIST("module|list"),
    MOVE,
    MSET,
    MULTI,
    PFMERGE,
    PING,
    PSETEX,
    PSUBSCRIBE,
    PUBLISH,
    PUBSUB_NUMSUB("pubsub|numsub"),
    PUBSUB_SHARDNUMSUB("pubsub|shardnumsub"),
    PUNSUBSCRIBE,
    QUIT,
    RANDOMKEY,
    READONLY,
    READWRITE,
    RESET,
    ROLE,
    RPOPLPUSH,
    SADD,
    SCAN,
    SCRIPT_EXISTS("script|exists"),
    SCRIPT_FLUSH("script|flush"),
    SCRIPT_KILL("script|kill"),
    SCRIPT_LOAD("script|load"),
    SELECT,
    SET,
    SETEX,
    SLOWLOG_GET("slowlog|get"),
    SMOVE,
    SORT,
    SORT_RO,
    SSUBSCRIBE,
    SUBSCRIBE,
    SUNIONSTORE,
    SUNSUBSCRIBE,
    SWAPDB,
    TIME,
    TS_CREATERULE("ts.createrule"),
    UNWATCH,
    WAIT,
    WATCH,
    XREAD,
    ZADD,
    ZINCRBY,
    ZUNIONSTORE,
    /** Any other command. */
    OTHER;

    private static final Map<String, CommandId> BY_NAME =
            Stream.of(values()).collect(Collectors.toMap(id -> id.commandName, id -> id));

    private final String commandName;

    CommandId() {
        this.commandName = name().toLowerCase(Locale.ROOT);
    }

    CommandId(String commandName) {
        this.commandName = commandName;
    }

    /** Returns the constant for a name in the form of {@link CommandSpec#name}, where there is no spec to ask. */
    public static CommandId of(String command) {
        return BY_NAME.getOrDefault(command, OTHER);
    }
}
