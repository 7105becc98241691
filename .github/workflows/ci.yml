name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # .ci/install needs root, Debian's packages and Node.js.
    container:
      image: node:20-bookworm
      options: --init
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
      - run: .ci/run
