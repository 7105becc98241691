package dev.clockwise.consumers.applications;

import dev.clockwise.router.LocalRouter;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes and reads keys with Lettuce. The argument is the topology. */
public final class LettuceApplication {

    private LettuceApplication() {}

    public static void main(String[] args) throws IOException {
        try (LocalRouter router = LocalRouter.start(args[0]);
                RedisClient client = RedisClient.create(router.uri().toString())) {
            RedisCommands<String, String> redis = client.connect().sync();
            int correct = 0;
            for (int i = 0; i < 100; i++) {
                redis.set("key:" + i, "value " + i);
                correct += redis.get("key:" + i).equals("value " + i) ? 1 : 0;
            }
            System.out.println("read " + correct + " keys");
            Path mappedFiles = Path.of("/proc/self/maps");
            if (Files.exists(mappedFiles)) {
                Files.readAllLines(mappedFiles).stream()
                        .filter(line -> line.contains("epoll"))
                        .forEach(System.out::println);
            }
        }
    }
}
