package dev.clockwise.cli.trial;

import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates network partitions with proxies between the processes of a {@link Deployment}. A partition stalls traffic
 * without dropping it, so the data arrives late when the partition heals.
 */
final class ProxyNetwork {

    /** The proxy for connections from one named process to another. */
    private record Link(String from, String to, FaultProxy proxy) {}

    private final Deployment deployment;
    private final List<Link> links = new ArrayList<>();
    private final List<FaultProxy> serverProxies = new ArrayList<>();

    ProxyNetwork(Deployment deployment) {
        this.deployment = deployment;
    }

    /**
     * Starts a proxy for each Redis server, and returns the proxies' ports. All processes share these proxies, because
     * the topology has one address per server. A proxy tells processes apart by their Redis client names.
     */
    List<Integer> proxyServers(List<Integer> ports) throws IOException {
        for (int port : ports) {
            serverProxies.add(deployment.register(FaultProxy.start(port)));
        }
        return serverProxies.stream().map(FaultProxy::port).toList();
    }

    /** Registers a proxy between two processes, and returns its port. */
    int addLink(String from, String to, FaultProxy proxy) {
        links.add(new Link(from, to, deployment.register(proxy)));
        return proxy.port();
    }

    void partition(String processName) throws IOException {
        for (FaultProxy proxy : serverProxies) {
            proxy.isolateClient(processName);
        }
        for (Link link : links) {
            if (link.from().equals(processName) || link.to().equals(processName)) {
                link.proxy().setFault(NetworkFault.STALLED);
            }
        }
    }

    /**
     * Heals all partitions. Redis servers come first, so that a process reaches them before it can refresh its outdated
     * topology.
     */
    void heal() throws IOException {
        for (FaultProxy proxy : serverProxies) {
            proxy.setFault(NetworkFault.NONE);
        }
        for (Link link : links) {
            link.proxy().setFault(NetworkFault.NONE);
        }
    }
}
