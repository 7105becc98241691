package dev.clockwise.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTargetTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            etcd://a:1,b:2/k?ca=/ca.pem&identity=/id.pem | 'etcd://a:1,b:2/k?ca=/ca.pem&identity=/id.pem'
            etcd://admin@a:1/k?password-file=/pw         | 'etcd://admin@a:1/k?password-file=/pw'
            zk://admin:p@s/s?w:d@a:1/k?tls=true          | 'zk://USER:PASSWORD@a:1/k?tls=true'
            cluster://:secret@a:1                        | cluster://USER:PASSWORD@a:1
            /etc/a b/t.yaml                              | '/etc/a b/t.yaml'
            """)
    void commandLineKeepsOptionsAndOmitsThePassword(String topology, String argument) {
        assertThat(new CommandTarget(topology, "").commandLine("recover"))
                .isEqualTo("clockwise recover -t " + argument);
    }
}
