package dev.clockwise.cli.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the undo and cleanup commands that {@code move} prints. */
class MoveCommandLineTest {

    @ParameterizedTest
    @ValueSource(strings = {"etcd://host/cache?ca=/tls/ca.crt&identity=/tls/client.pem", "cluster://host?tls=true"})
    void uriWithOnlyTlsParametersIsPrintedInFull(String uri) {
        assertThat(undoCommand(uri)).isEqualTo("clockwise move -t '" + uri + "' --reverse");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd://user:secret@host/cache?tls=true",
                "etcd://user:secret?ca=secret@host/cache",
                "etcd://host/cache?ca=ca.crt&password=secret"
            })
    void uriThatMayContainASecretIsRedacted(String uri) {
        assertThat(undoCommand(uri))
                .doesNotContain("secret")
                .endsWith("--reverse  # add the credentials and parameters of the URI");
    }

    private static String undoCommand(String uri) {
        return MoveCommandLine.of(new TopologyLocation(uri), new NodeCredentialOptions(), "--reverse");
    }
}
