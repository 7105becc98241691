/**
 * Builds applications with Maven against the repository that {@code ./release} produces, and runs them on real servers.
 * {@code .ci/check-release} runs these tests. To run them after {@code ./release}:
 *
 * <pre>
 * mvn -Dfast -pl :clockwise-testkit,:clockwise-consumers test -Dtest='*ApplicationTest' \
 *     -Dsurefire.failIfNoSpecifiedTests=false -Dclockwise.release="$PWD"
 * </pre>
 */
package dev.clockwise.consumers;
