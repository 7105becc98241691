package dev.clockwise.server.document;

import dev.clockwise.topology.secret.Reloadable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Rereads a server document for its users and admin tokens. A reload cannot turn authentication on or off. */
public final class ServerDocumentReloader {

    private ServerDocumentReloader() {}

    /** Reads a document and starts polling its file. */
    public static Reloadable<ServerDocument> open(Path file) throws IOException {
        AtomicReference<@Nullable Set<String>> initial = new AtomicReference<>();
        return Reloadable.open("the users and the admin token", List.of(file), () -> {
            ServerDocument document = ServerDocument.read(file);
            Set<String> secured = securedListeners(document);
            if (!initial.compareAndSet(null, secured) && !secured.equals(initial.get())) {
                throw new IOException(file + " requires authentication for " + secured + " instead of " + initial.get()
                        + ": correct the file, or restart the router to apply it");
            }
            return document;
        });
    }

    private static Set<String> securedListeners(ServerDocument document) {
        Set<String> names = new TreeSet<>();
        document.clusters().stream()
                .filter(cluster -> !cluster.users().isEmpty())
                .forEach(cluster -> names.add("cluster " + cluster.name()));
        if (document.admin() != null && !document.admin().tokens().isEmpty()) {
            names.add("admin");
        }
        return names;
    }
}
