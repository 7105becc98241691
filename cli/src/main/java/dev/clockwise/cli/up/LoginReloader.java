package dev.clockwise.cli.up;

import dev.clockwise.server.RouterServer;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.document.ClusterSettings;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.front.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the users and admin tokens of a reloaded server document to each running listener. */
record LoginReloader(
        ServerDocument initial,
        RouterServer server,
        @Nullable AdminServer admin) {
    private static final Logger LOG = LoggerFactory.getLogger(LoginReloader.class);

    /** Applies a document, and returns a problem for each listener that it would leave without authentication. */
    List<String> apply(ServerDocument document) {
        List<String> problems = new ArrayList<>();
        for (RouterServer.RunningCluster running : server.clusters()) {
            ClusterSettings old = running.settings();
            List<User> users =
                    findEntry(document, old).map(ClusterSettings::users).orElse(null);
            update("cluster " + old.name(), old.users(), users, running.listener()::setUsers, problems);
        }
        if (admin != null && initial.admin() != null) {
            List<String> tokens =
                    document.admin() == null ? null : document.admin().tokens();
            update("the admin endpoint", initial.admin().tokens(), tokens, admin::setTokens, problems);
        }
        return problems;
    }

    /** Finds a running cluster by its name or, if it has been renamed, by its address. */
    private Optional<ClusterSettings> findEntry(ServerDocument document, ClusterSettings running) {
        return findByName(document, running.name())
                .or(() -> document.clusters().stream()
                        .filter(entry -> entry.listenAddress().equals(running.listenAddress())
                                && findByName(initial, entry.name()).isEmpty())
                        .findFirst());
    }

    private static Optional<ClusterSettings> findByName(ServerDocument document, String name) {
        return document.clusters().stream()
                .filter(entry -> entry.name().equals(name))
                .findFirst();
    }

    private static <T> void update(
            String listener, List<T> old, @Nullable List<T> logins, Consumer<List<T>> setter, List<String> problems) {
        if (logins == null) {
            LOG.warn("{} is no longer in the server document, but keeps running until a restart", listener);
        } else if (logins.isEmpty() == old.isEmpty()) {
            setter.accept(logins);
        } else if (old.isEmpty()) {
            LOG.warn("a reload cannot turn on authentication for {}: restart the router", listener);
        } else {
            problems.add("a reload cannot turn off authentication for " + listener
                    + ", so its previous logins stay in use: add one to the server document");
        }
    }
}
