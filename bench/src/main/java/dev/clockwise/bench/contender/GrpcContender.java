package dev.clockwise.bench.contender;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ChannelLogger;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.ResolvedAddresses;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.LoadBalancer.SubchannelStateListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.xds.RequestHash;
import io.grpc.xds.RingHashLoadBalancerProvider;
import io.grpc.xds.RingHashOptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.openjdk.jol.info.GraphStats;

/**
 * gRPC's {@code ring_hash} policy on a fake channel without networking. Like a real call, each lookup creates call
 * options with the hash and invokes the policy's picker.
 */
final class GrpcContender implements Contender {

    private static final int POINTS_PER_NODE = 160;
    private static final RingHashLoadBalancerProvider PROVIDER = new RingHashLoadBalancerProvider();

    static {
        RingHashOptions.setRingSizeCap(Long.MAX_VALUE);
    }

    private final Members<EquivalentAddressGroup> members;
    private final int pointsPerNode;
    private final FakeChannel channel = new FakeChannel();
    private final LoadBalancer balancer = PROVIDER.newLoadBalancer(channel);

    private static final class FakeChannel extends LoadBalancer.Helper {
        private final SynchronizationContext context = new SynchronizationContext((thread, failure) -> {
            throw new AssertionError(failure);
        });
        private @Nullable SubchannelPicker picker;

        @Override
        public ManagedChannel createOobChannel(EquivalentAddressGroup group, String authority) {
            throw new UnsupportedOperationException("no network");
        }

        @Override
        public void updateBalancingState(ConnectivityState state, SubchannelPicker newPicker) {
            picker = newPicker;
        }

        @Override
        public String getAuthority() {
            return "bench";
        }

        @Override
        public SynchronizationContext getSynchronizationContext() {
            return context;
        }

        @Override
        public ChannelLogger getChannelLogger() {
            return NO_OP_LOGGER;
        }

        @Override
        public void refreshNameResolution() {}

        @Override
        public Subchannel createSubchannel(CreateSubchannelArgs arguments) {
            return new FakeSubchannel(arguments.getAddresses(), context);
        }
    }

    private static final ChannelLogger NO_OP_LOGGER = new ChannelLogger() {
        @Override
        public void log(ChannelLogLevel level, String message) {}

        @Override
        public void log(ChannelLogLevel level, String format, Object... arguments) {}
    };

    /** A subchannel that becomes ready as soon as a connection is requested. */
    private static final class FakeSubchannel extends Subchannel {
        private final List<EquivalentAddressGroup> addresses;
        private final SynchronizationContext context;
        private @Nullable SubchannelStateListener listener;

        private FakeSubchannel(List<EquivalentAddressGroup> addresses, SynchronizationContext context) {
            this.addresses = addresses;
            this.context = context;
        }

        @Override
        public void start(SubchannelStateListener stateListener) {
            listener = stateListener;
        }

        @Override
        public void requestConnection() {
            SubchannelStateListener stateListener = Objects.requireNonNull(listener);
            context.execute(() -> {
                stateListener.onSubchannelState(ConnectivityStateInfo.forNonError(ConnectivityState.CONNECTING));
                stateListener.onSubchannelState(ConnectivityStateInfo.forNonError(ConnectivityState.READY));
            });
        }

        @Override
        public void shutdown() {}

        @Override
        public void updateAddresses(List<EquivalentAddressGroup> newAddresses) {}

        @Override
        public List<EquivalentAddressGroup> getAllAddresses() {
            return addresses;
        }

        @Override
        public Attributes getAttributes() {
            return Attributes.EMPTY;
        }
    }

    /** Pick arguments that carry only call options. */
    private static final class PickArguments extends PickSubchannelArgs {
        private final CallOptions options;

        private PickArguments(CallOptions options) {
            this.options = options;
        }

        @Override
        public CallOptions getCallOptions() {
            return options;
        }

        @Override
        public Metadata getHeaders() {
            throw new UnsupportedOperationException("no headers");
        }

        @Override
        public MethodDescriptor<?, ?> getMethodDescriptor() {
            throw new UnsupportedOperationException("no method");
        }
    }

    GrpcContender(int nodes) {
        this(Members.of(nodes, i -> new EquivalentAddressGroup(Ids.socketAddress(i))), POINTS_PER_NODE);
    }

    private GrpcContender(Members<EquivalentAddressGroup> members, int pointsPerNode) {
        this.members = members;
        this.pointsPerNode = pointsPerNode;
        updateServers(members.nodes());
    }

    private void updateServers(List<EquivalentAddressGroup> groups) {
        double ringSize = (double) pointsPerNode * groups.size();
        Object policy = Objects.requireNonNull(
                PROVIDER.parseLoadBalancingPolicyConfig(Map.of("minRingSize", ringSize, "maxRingSize", ringSize))
                        .getConfig());
        channel.context.execute(() -> accept(ResolvedAddresses.newBuilder()
                .setAddresses(groups)
                .setLoadBalancingPolicyConfig(policy)
                .build()));
    }

    private void accept(ResolvedAddresses addresses) {
        Status status = balancer.acceptResolvedAddresses(addresses);
        if (!status.isOk()) {
            throw new IllegalStateException(status.toString());
        }
    }

    @Override
    public Object owner(String key) {
        return ownerOfHash(RequestHash.of(key));
    }

    @Override
    public Object ownerOfHash(long hash) {
        PickArguments pickArguments = new PickArguments(RequestHash.options(hash));
        Subchannel owner = pick(pickArguments);
        return owner != null ? owner : pickAfterConnect(pickArguments);
    }

    private @Nullable Subchannel pick(PickArguments pickArguments) {
        return Objects.requireNonNull(channel.picker)
                .pickSubchannel(pickArguments)
                .getSubchannel();
    }

    /** Picks again, because the first pick of a server only triggers its connection. */
    private Subchannel pickAfterConnect(PickArguments pickArguments) {
        return Objects.requireNonNull(pick(pickArguments), "server is not connected");
    }

    @Override
    public Contender rebuild() {
        return new GrpcContender(members, pointsPerNode);
    }

    @Override
    public Contender addNode() {
        updateServers(members.afterJoin());
        return this;
    }

    @Override
    public Contender removeNode() {
        updateServers(members.afterLeave());
        return this;
    }

    @Override
    public void undo() {
        updateServers(members.nodes());
    }

    @Override
    public Object structure() {
        return Objects.requireNonNull(channel.picker);
    }

    @Override
    public Object[] nodes() {
        return members.afterJoin().toArray();
    }

    /**
     * Returns the picker's size minus the size of a picker with one point per node. The subtraction excludes the
     * per-server state that both reference.
     */
    @Override
    public long memoryBytes() {
        Object baseline = new GrpcContender(members, 1).structure();
        return GraphStats.parseInstance(structure()).totalSize()
                - GraphStats.parseInstance(baseline).totalSize();
    }

    @Override
    public long pointCount() {
        return (long) pointsPerNode * members.nodes().size();
    }
}
