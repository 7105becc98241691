package dev.clockwise.server.front;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cpu-bound")
class PasswordHashTest {

    /** Made by Python's {@code hashlib.pbkdf2_hmac}. */
    private static final String PYTHON_HASH =
            "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgBQ==:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=";

    @Test
    @Tag("long")
    void matchesOnlyTheCorrectPassword() {
        PasswordHash hash = PasswordHash.of("pässword".toCharArray());
        assertThat(hash.text()).startsWith("pbkdf2-sha256:600000:");
        PasswordHash parsedHash = PasswordHash.parse(hash.text());
        assertThat(parsedHash.matches("pässword".toCharArray())).isTrue();
        assertThat(parsedHash.matches("passwort".toCharArray())).isFalse();
        assertThat(parsedHash.matches(new char[0])).isFalse();
        assertThat(parsedHash.text()).isEqualTo(hash.text());
    }

    @Test
    @Tag("long")
    void isCompatibleWithOtherPbkdf2Implementations() {
        assertThat(PasswordHash.parse(PYTHON_HASH).matches("right".toCharArray()))
                .isTrue();
        assertThat(PasswordHash.parse(PYTHON_HASH).matches("wrong".toCharArray()))
                .isFalse();
        assertThat(PasswordHash.parse(PYTHON_HASH).matches("x".repeat(2000).toCharArray()))
                .isFalse();
    }

    @Test
    @Tag("long")
    void usesANewSaltEachTime() {
        char[] password = "the same".toCharArray();
        assertThat(PasswordHash.of(password, 100_000).text())
                .isNotEqualTo(PasswordHash.of(password, 100_000).text());
    }

    @Test
    void isNotShownInLogs() {
        assertThat(new User("ada", List.of(PasswordHash.parse(PYTHON_HASH))).toString())
                .doesNotContain("KsHW", "BxftUxp");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "hunter2",
                "pbkdf2-sha1:100000:KsHW2VIcyj/mHJcHPIcgBQ==:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=",
                "pbkdf2-sha256:99999:KsHW2VIcyj/mHJcHPIcgBQ==:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=",
                "pbkdf2-sha256:100000000:KsHW2VIcyj/mHJcHPIcgBQ==:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=",
                "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgB===:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=",
                "pbkdf2-sha256:100000:====KsHW2VIcyj/mHJcHPIcg:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=",
                "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgBQ==:BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/"
            })
    void invalidHashIsRejectedWithoutBeingShown(String text) {
        assertThatThrownBy(() -> PasswordHash.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("clockwise password")
                .hasMessageNotContainingAny("hunter2", "KsHW", "Bxft");
    }

    /** HMAC pads short keys with zero bytes, so a trailing NUL would not change the hash. */
    @Test
    @Tag("long")
    void passwordWithTrailingNulDoesNotMatch() {
        PasswordHash hash = PasswordHash.of("right".toCharArray(), 100_000);
        assertThat(hash.matches("right".toCharArray())).isTrue();
        for (String passwordWithNul : new String[] {"right\0", "right\0\0\0", "\0", "ri\0ght"}) {
            assertThat(hash.matches(passwordWithNul.toCharArray()))
                    .as("%d", passwordWithNul.length())
                    .isFalse();
            assertThatThrownBy(() -> PasswordHash.of(passwordWithNul.toCharArray()))
                    .hasMessageContaining("U+0000");
        }
    }

    @Test
    void passwordLengthIsValidated() {
        assertThatThrownBy(() -> PasswordHash.of(new char[0])).hasMessageContaining("was 0");
        assertThatThrownBy(() -> PasswordHash.of(new char[1025])).hasMessageContaining("was 1025");
    }
}
