package dev.clockwise.cli.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The password of Clockwise's Redis user, the admin token and the certificate. Their files are replaced together through
 * a symbolic link, as in a Kubernetes volume.
 */
final class Secrets {
    static final String USER = "clockwise";

    /** The password of the default user, for replicas, Sentinels and the test itself. Clockwise does not know it. */
    static final String DEFAULT_USER_PASSWORD = "password-of-the-default-user";

    private static final String DOCUMENTED_PERMISSIONS =
            "+@all -@admin +client +config|get +bgsave +monitor +acl|dryrun";

    /** One value of each secret. */
    record Generation(String password, String adminToken, Certificate certificate) {}

    private final Path directory;
    private final ChaosOptions options;
    private final Set<String> allValues = new HashSet<>();
    private Generation current;
    private List<Generation> accepted;

    Secrets(Path parent, ChaosOptions options) throws Exception {
        this.directory = Files.createDirectory(parent.resolve("secrets"));
        this.options = options;
        current = generate(directory);
        accepted = List.of(current);
        install(current, accepted);
    }

    Generation generate() throws Exception {
        return generate(directory);
    }

    private static Generation generate(Path directory) throws Exception {
        return new Generation(
                UUID.randomUUID().toString(),
                UUID.randomUUID().toString(),
                Certificate.create(Files.createTempDirectory(directory, "certificate-")));
    }

    /** Replaces the files. Processes are to present {@code newCurrent}, and to accept each of {@code newAccepted}. */
    void install(Generation newCurrent, List<Generation> newAccepted) throws IOException {
        current = newCurrent;
        accepted = newAccepted;
        Path files = Files.createTempDirectory(directory, "files-");
        StringBuilder trusted = new StringBuilder();
        for (Generation each : accepted) {
            trusted.append(Files.readString(each.certificate().certificate()));
            allValues.addAll(List.of(
                    each.password(),
                    each.adminToken(),
                    Files.readAllLines(each.certificate().key()).get(1)));
        }
        Files.writeString(files.resolve("ca.crt"), trusted);
        Files.copy(current.certificate().certificate(), files.resolve("tls.crt"));
        Files.copy(current.certificate().key(), files.resolve("tls.key"));
        Files.writeString(files.resolve("password"), current.password() + "\n");
        // The documented permissions include neither SENTINEL nor the commands of a slot move.
        Files.writeString(
                files.resolve("users.acl"),
                "user default on %s ~* &* +@all\nuser %s on %s ~* &* %s\n"
                        .formatted(
                                ">" + DEFAULT_USER_PASSWORD,
                                USER,
                                passwordRules(),
                                options.backend().matches("sentinel|cluster") ? "+@all" : DOCUMENTED_PERMISSIONS));
        Files.move(
                Files.createSymbolicLink(directory.resolve("next"), files),
                directory.resolve("current"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    Generation current() {
        return current;
    }

    /** Returns {@code ca.crt}, {@code tls.crt}, {@code tls.key}, {@code password} or {@code users.acl}. */
    Path file(String name) {
        return directory.resolve("current").resolve(name);
    }

    /** Returns the ACL rules that set the accepted passwords. */
    String passwordRules() {
        return accepted.stream().map(each -> " >" + each.password()).collect(Collectors.joining("", "resetpass", ""));
    }

    /** Returns the accepted admin tokens in YAML. */
    String adminTokens() {
        return accepted.size() == 1
                ? current.adminToken()
                : accepted.stream().map(Generation::adminToken).toList().toString();
    }

    /** Returns a violation if a text contains a current or former secret. */
    Optional<String> findLeak(String origin, String text) {
        return text.lines()
                .filter(line -> allValues.stream().anyMatch(line::contains))
                .findFirst()
                .map(line -> origin + " reveals a secret: " + line);
    }
}
