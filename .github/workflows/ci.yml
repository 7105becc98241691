name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run ./verify --long.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    env:
      LONG: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    # .ci/install needs root, Debian's packages and Node.js. The chaos test fails unless it can create namespaces.
    container:
      image: node:20-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the API check and the upgrade test build the last release from the history
      - uses: mamba-org/setup-micromamba@v2
      - run: apt-get update && apt-get install -y --no-install-recommends maven
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: | # the last one is the default
            25
            17
      - run: ln -s "$JAVA_HOME_25_X64" /usr/lib/jvm/temurin-25
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Maven uses root's home directory, and not the container's $HOME, which is where setup-java's cache looks.
      - uses: actions/cache@v4
        with:
          path: |
            /root/.m2/repository
            target/baseline
          key: maven-${{ hashFiles('**/pom.xml', '.ci/build-baseline') }}
          restore-keys: maven-
      - if: env.LONG == 'false'
        run: .ci/run
        timeout-minutes: 90
      - if: env.LONG == 'true'
        run: .ci/run --long
        timeout-minutes: 330
      - name: Keep this build's jars out of the cache
        run: rm -rf /root/.m2/repository/dev/clockwise
      - name: Archive the logs
        if: failure()
        run: |
          find . -type d \( -path '*/target/verify' -o -path '*/target/chaos' -o -name surefire-reports \) -prune |
            tar -czf logs.tar.gz --files-from -
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: logs.tar.gz
          retention-days: 14
