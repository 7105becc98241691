package dev.clockwise.cli.trial;

import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Proxies between the processes of a site. A cut loses no bytes: they arrive late, when it is fixed. */
final class Network {

    /** One way between two processes, which are known by their names. */
    private record Link(String from, String to, FaultProxy proxy) {}

    private final Site site;
    private final List<Link> links = new ArrayList<>();
    private final List<FaultProxy> atServers = new ArrayList<>();

    Network(Site site) {
        this.site = site;
    }

    /** The topology gives all processes the same way to a server. Its proxy knows them by the names of their connections. */
    List<Integer> toServers(List<Integer> ports) throws IOException {
        for (int port : ports) {
            atServers.add(site.own(FaultProxy.start(port)));
        }
        return atServers.stream().map(FaultProxy::port).toList();
    }

    int link(String from, String to, FaultProxy proxy) {
        links.add(new Link(from, to, site.own(proxy)));
        return proxy.port();
    }

    void cutOff(String name) throws IOException {
        for (FaultProxy proxy : atServers) {
            proxy.isolateClient(name);
        }
        for (Link link : links) {
            if (link.from().equals(name) || link.to().equals(name)) {
                link.proxy().setFault(NetworkFault.STALLED);
            }
        }
    }

    /** The servers come first, so that a process reaches them with what it knew before the cut. */
    void mend() throws IOException {
        for (FaultProxy proxy : atServers) {
            proxy.setFault(NetworkFault.NONE);
        }
        for (Link link : links) {
            link.proxy().setFault(NetworkFault.NONE);
        }
    }
}
