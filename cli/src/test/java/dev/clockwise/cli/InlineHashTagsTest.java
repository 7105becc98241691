package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code up --nodes} uses hash tags, and the other commands with {@code --nodes} do not, so they warn about tagged keys.
 * {@link UpCommandTest} compares the suggested placement with a running router.
 */
class InlineHashTagsTest {

    private static final String TAGGED = "{user:1}:name";

    private static CommandRun run(String line, String keys) {
        return CommandRun.withInput(keys.getBytes(UTF_8), (line + " --nodes a,b,c").split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "owner {user:1}:name {user:2}:name",
                "explain {user:1}:name",
                "owner",
                "owner --raw --json",
                "balance --keys -",
                "plan --add d --keys -",
                "compare --keys -",
                "check --keys -"
            })
    void taggedKeysGetOneWarningWithTheRoutersPlacement(String line) {
        CommandRun run = run(line, "plain\n" + TAGGED + "\n{user:2}:name\n");

        assertThat(run.err().lines().filter(text -> text.contains("hash tag")))
                .containsExactly("warning: a key has a hash tag, which clockwise up --nodes uses but this command"
                        + " ignores: to match the router, add --placement '{ type: custom-ring, hash: xxh3_64, label:"
                        + " \"{id}{i:le32}\", points: 160, tag: \"{}\" }'; to hash whole keys without this warning, add"
                        + " --placement ring");
    }

    @Test
    void theWarningChangesNeitherTheOwnerNorTheExitCode() {
        CommandRun run = run("owner " + TAGGED, "");

        assertThat(run.code()).isZero();
        assertThat(run.text())
                .isEqualTo(TAGGED + "\t"
                        + Placement.ring("a", "b", "c").owner(TAGGED).id() + "\n");
    }

    @Test
    void theSuggestedPlacementsKeepThePoints() {
        String warning = run("owner --points 7 " + TAGGED, "").err();
        String[] quoted = warning.split("'", -1);

        assertThat(warning).contains("replace --points with --placement");
        for (String placement : List.of(quoted[1], quoted[3])) {
            assertThat(CommandRun.of("balance", "--nodes", "a,b,c", "--placement", placement, "--json")
                            .json()
                            .get("nodes"))
                    .isEqualTo(run("balance --points 7 --json", "").json().get("nodes"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"owner plain {}empty open{ }reversed{", "owner", "owner --placement ring {user:1}:name"})
    void noWarningIfTheRouterWouldAgree(String line) {
        CommandRun run = run(line, "plain\n{}empty\n");

        assertThat(run.code()).isZero();
        assertThat(run.err()).isEmpty();
    }
}
