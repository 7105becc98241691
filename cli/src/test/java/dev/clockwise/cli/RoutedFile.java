package dev.clockwise.cli;

import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.Resources;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A router that serves a topology file, with its admin server. */
record RoutedFile(Path file, int port, AdminServer admin) {

    static RoutedFile start(Path file, Resources resources) throws IOException {
        RouterServer router = resources.add(RouterServer.start(ServerDocument.parse(
                "clockwise: 1\nthreads: 1\nclusters: [{ name: c, listen: '127.0.0.1:0', topology: '" + file + "' }]\n",
                file.resolveSibling("server.yaml"))));
        RedisListener listener = router.clusters().get(0).listener();
        AdminServer admin =
                AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(listener), "test"), false);
        return new RoutedFile(file, listener.address().getPort(), resources.add(admin));
    }

    TestClient connect() throws IOException {
        return new TestClient(port);
    }

    CommandRun run(int code, String line) {
        return CommandRun.expecting(code, line + " -t " + file);
    }

    JsonNode json(String path) throws IOException {
        try (InputStream body = URI.create(admin.url() + path).toURL().openStream()) {
            return JsonMapper.shared().readTree(body);
        }
    }
}
