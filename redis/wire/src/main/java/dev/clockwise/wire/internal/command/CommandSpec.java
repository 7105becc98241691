package dev.clockwise.wire.internal.command;

import dev.clockwise.wire.internal.resp.Request;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes a Redis command or subcommand: where its keys are, what it does to them, and how the router handles it.
 * Immutable and thread-safe.
 */
public final class CommandSpec {

    /** Returned by {@link #findKeys} if the keys cannot be determined. */
    public static final int REFUSED = -1;

    /** The options of SET that only set an expiry, and take one argument. */
    private static final List<String> SET_EXPIRY_OPTIONS = List.of("ex", "px", "exat", "pxat");

    private final CommandMetadata metadata;
    private final RoutingPolicy policy;
    private final CommandId id;
    private final Set<CommandTrait> traits;
    private final List<KeySpec> keySpecs;
    private final CommandKind kind;
    private final KeyFinder keyFinder;
    private final NumKeysRule numKeysRule;

    /** The index of the key if every request has exactly one at a fixed position; otherwise 0. */
    private final int singleKeyIndex;

    private final int keyStep;
    private final int firstChannelIndex;
    private final boolean singleChannel;
    private final boolean mayIncreaseMemory;
    private final boolean singleNodeOnly;

    CommandSpec(CommandMetadata metadata, RoutingPolicy policy) {
        this.metadata = metadata;
        this.policy = policy;
        this.id = CommandId.of(metadata.name());
        this.traits = CommandTrait.of(metadata.name());
        this.mayIncreaseMemory = metadata.flags().contains("denyoom");
        this.singleNodeOnly = ModuleKeys.isSearchCommand(metadata.name());
        this.keyFinder = KeyFinder.of(metadata.name());
        this.numKeysRule = NumKeysRule.of(metadata.name());
        this.keySpecs = metadata.keySpecs().stream()
                .filter(spec -> !spec.isChannelSpec())
                .toList();
        this.singleKeyIndex = keyFinder == KeyFinder.SPECS && routingMode() != RoutingMode.REFUSED
                ? findSingleKeyIndex(metadata.arity())
                : 0;
        this.keyStep = keySpecs.isEmpty() ? 1 : keySpecs.get(0).step();
        this.kind = policy.kind() != null ? policy.kind() : kindByFlags();
        this.singleChannel = policy.routingMode() == RoutingMode.CHANNEL;
        this.firstChannelIndex = singleChannel || policy.routingMode() == RoutingMode.SUBSCRIBE ? 1 : 0;
    }

    private int findSingleKeyIndex(int arity) {
        boolean single = keySpecs.size() == 1 && keySpecs.get(0).isSingle();
        return single && keySpecs.get(0).from() < Math.abs(arity)
                ? keySpecs.get(0).from()
                : 0;
    }

    private CommandKind kindByFlags() {
        if (keySpecs.isEmpty()) {
            return CommandKind.KEYLESS;
        }
        return metadata.flags().contains("readonly") ? CommandKind.READ : CommandKind.MODIFY;
    }

    /** Returns the lowercase name. A subcommand is qualified by its parent, as in {@code client|list}. */
    public String name() {
        return metadata.name();
    }

    /** Returns the constant on which to select a command's own handler. */
    public CommandId id() {
        return id;
    }

    /** Returns whether the command has a trait. O(1); does not allocate. */
    public boolean has(CommandTrait trait) {
        return traits.contains(trait);
    }

    /** Returns the number of arguments, including the command name. A negative value -n means at least n. */
    public int arity() {
        return metadata.arity();
    }

    /** Returns the type of the keys that the command works on. */
    public DataType dataType() {
        return metadata.dataType();
    }

    /** Returns the command's effect on keys. Use {@link #kind(Request)} to take options into account. */
    public CommandKind kind() {
        return kind;
    }

    /**
     * Returns a request's effect on keys. A SET counts as {@code MODIFY} if it has any option other than an expiry,
     * because such options, like NX, GET and IFEQ, depend on or return the existing value.
     */
    public CommandKind kind(Request request) {
        if (kind != CommandKind.OVERWRITE || id != CommandId.SET) {
            return kind;
        }
        for (int i = 3; i < request.argumentCount(); i += 2) {
            if (!isSetExpiryOption(request, i)) {
                return CommandKind.MODIFY;
            }
        }
        return kind;
    }

    private static boolean isSetExpiryOption(Request request, int argument) {
        for (int i = 0; i < SET_EXPIRY_OPTIONS.size(); i++) {
            if (request.argumentEquals(argument, SET_EXPIRY_OPTIONS.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a request may be part of a plain batch: it only overwrites, expires or deletes its keys. */
    public boolean isPlainWrite(Request request) {
        CommandKind effect = kind(request);
        return effect == CommandKind.OVERWRITE || effect == CommandKind.DELETE || has(CommandTrait.CHANGES_ONLY_EXPIRY);
    }

    /** Returns whether the command works only in a fleet with one node, because it searches that node's keys. */
    public boolean isSingleNodeOnly() {
        return singleNodeOnly;
    }

    /** Returns why a command that {@link #isSingleNodeOnly} is refused on several nodes. */
    public Refusal singleNodeRefusal() {
        return Refusal.of(this, "a search index covers only one node's keys", "use a topology with one node");
    }

    /** Returns how the router handles this command. Use {@link #routingMode(Request)} to take options into account. */
    public RoutingMode routingMode() {
        return policy.routingMode();
    }

    /** Returns how the router handles a request. For example, XREAD blocks only with the BLOCK option. */
    public RoutingMode routingMode(Request request) {
        return policy.routingMode() == RoutingMode.KEYED && keyFinder.isBlocking(request)
                ? RoutingMode.BLOCKING
                : policy.routingMode();
    }

    /** Returns the index of the argument that names the destination database of MOVE or COPY, or 0 if there is none. */
    public int targetDatabaseIndex(Request request) {
        return keyFinder.targetDatabaseIndex(request);
    }

    /** Returns whether the command may increase memory use. A server that is out of memory rejects such commands. */
    public boolean mayIncreaseMemory() {
        return mayIncreaseMemory;
    }

    /** Returns whether the command loads or runs a script or function. */
    public boolean isScript() {
        return runsScript() || has(CommandTrait.LOADS_SCRIPT);
    }

    /** Returns whether the command runs a script or function. */
    public boolean runsScript() {
        return has(CommandTrait.RUNS_SCRIPT);
    }

    /** Returns whether the command takes elements from a queue, as a worker does to get a job. */
    public boolean isPop() {
        return has(CommandTrait.POPS);
    }

    /** Returns whether the command is EVALSHA or EVALSHA_RO. */
    public boolean callsScriptBySha() {
        return id == CommandId.EVALSHA || id == CommandId.EVALSHA_RO;
    }

    /**
     * Returns whether the router can queue the command: it needs one node, and leaves the connection's state unchanged.
     */
    public boolean isAllowedInTransaction() {
        return switch (routingMode()) {
            case KEYED, ELEMENT_SCAN, SPLIT, ANY, CHANNEL, BLOCKING -> true;
            default -> has(CommandTrait.QUEUED_WITHOUT_KEYS);
        };
    }

    /** Returns how replies from several nodes are combined. */
    public ReplyAggregation aggregation() {
        return policy.aggregation();
    }

    /** Returns a usage note or, for an unsupported command, the reason. May be empty. */
    public String note() {
        return routingMode() == RoutingMode.REFUSED ? refusal().reasonAndRemedy() : policy.note();
    }

    /** Returns why an unsupported command is refused. */
    public Refusal refusal() {
        return Refusal.of(this, policy.note(), policy.remedy());
    }

    /** Returns whether the argument count, including the command name, is valid. */
    public boolean acceptsArgumentCount(int argumentCount) {
        return arity() < 0 ? argumentCount >= -arity() : argumentCount == arity();
    }

    /** Returns the error reply for an invalid argument count. */
    public String arityError() {
        String prefix = id == CommandId.EXEC ? "EXECABORT Transaction discarded because of: " : "ERR ";
        return prefix + "wrong number of arguments for '" + name() + "' command";
    }

    /**
     * Returns the index of the key if every request has exactly one at a fixed position, otherwise 0. This is the fast
     * path for most commands.
     */
    public int singleKeyIndex() {
        return singleKeyIndex;
    }

    /** Returns the number of arguments per key, including the key itself (2 for MSET). */
    public int keyStep() {
        return keyStep;
    }

    /**
     * Finds the key arguments of a request, in order. O(arguments); does not allocate for a valid request.
     *
     * @param request a request with a {@link #acceptsArgumentCount valid} argument count
     * @param positions cleared, then filled with the key indexes or an error for the client
     * @return the number of keys, or {@link #REFUSED}
     */
    public int findKeys(Request request, KeyPositions positions) {
        positions.clear();
        if (singleKeyIndex > 0) {
            positions.add(singleKeyIndex);
            return 1;
        }
        if (routingMode() == RoutingMode.REFUSED) {
            positions.refuse(refusal());
        } else {
            keyFinder.find(this, request, positions);
        }
        return positions.error() == null ? positions.size() : REFUSED;
    }

    /**
     * Finds the channel or channel pattern arguments of a request.
     *
     * @param request a request with a {@link #acceptsArgumentCount valid} argument count
     * @return the number of channels, or 0 if the command takes none
     */
    public int findChannels(Request request, KeyPositions positions) {
        positions.clear();
        if (firstChannelIndex > 0) {
            int end = singleChannel ? firstChannelIndex + 1 : request.argumentCount();
            for (int i = firstChannelIndex; i < end; i++) {
                positions.add(i);
            }
        }
        return positions.size();
    }

    /**
     * Reconciles this spec with another node's description of the same command. Returns this spec if they agree, and a
     * spec that rejects the command if their key positions or routing modes differ.
     *
     * @param firstNode the node that reported this spec
     * @param secondNode the node that reported {@code other}
     */
    CommandSpec reconcile(CommandMetadata other, RoutingPolicy otherPolicy, String firstNode, String secondNode) {
        if (policy.conflicting()) {
            return this;
        }
        CommandSpec otherSpec = new CommandSpec(other, otherPolicy);
        if (!keyLocations().equals(otherSpec.keyLocations()) || routingMode() != otherSpec.routingMode()) {
            return new CommandSpec(metadata, RoutingPolicy.conflict(firstNode, secondNode));
        }
        boolean bothRead = kind == CommandKind.READ && otherSpec.kind == CommandKind.READ;
        CommandSpec stricter = kind == CommandKind.READ && !bothRead ? otherSpec : this;
        int arity = stricter.arity();
        int lenientArity = -Math.min(Math.abs(arity()), Math.abs(otherSpec.arity()));
        if (arity() != otherSpec.arity() && arity != lenientArity) {
            return new CommandSpec(stricter.metadata.withArity(lenientArity), stricter.policy);
        }
        return stricter;
    }

    /**
     * Relaxes the arity to allow options added by a newer server, such as ZRANK's WITHSCORE, provided that the key
     * positions are the same.
     */
    CommandSpec withOptionsOf(CommandMetadata newer) {
        boolean acceptsMoreArguments = arity() > 0 && newer.arity() == -arity() && !keySpecs.isEmpty();
        return acceptsMoreArguments && keyLocations().equals(new CommandSpec(newer, policy).keyLocations())
                ? new CommandSpec(metadata.withArity(newer.arity()), policy)
                : this;
    }

    /** Returns the key specs without their access flags. */
    private List<KeySpec> keyLocations() {
        return keySpecs.stream().map(KeySpec::withoutFlags).toList();
    }

    /** Returns the key specs, excluding those that describe channels. */
    List<KeySpec> keySpecs() {
        return keySpecs;
    }

    NumKeysRule numKeysRule() {
        return numKeysRule;
    }

    /** Returns the name of the parent command, or null if this is not a subcommand. */
    @Nullable
    String parentName() {
        int separator = name().indexOf('|');
        return separator < 0 ? null : name().substring(0, separator);
    }

    CommandMetadata metadata() {
        return metadata;
    }

    @Override
    public String toString() {
        return name() + " (" + routingMode() + ")";
    }
}
