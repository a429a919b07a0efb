name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * 1'
  workflow_dispatch:
    inputs:
      weekly:
        description: Add the weekly tests, and use new seeds
        type: boolean

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [--readme, --modules, --shard 1/3, --shard 2/3, --shard 3/3]
        include: >-
          ${{ fromJSON((inputs.weekly || github.event_name == 'schedule')
          && '[{"part": "--long"}, {"part": "--ordinary-user"}]' || '[]') }}
    runs-on: ubuntu-26.04
    timeout-minutes: 180
    # .ci/run needs Debian 12, whose docker.io is the oldest supported engine, 20.10. It also needs the privileges to
    # create namespaces and to start Docker Engines.
    container:
      image: debian:12
      # With cgroup v2, an engine in a private cgroup namespace cannot apply limits.
      options: --privileged --init --cgroupns=host
      # The engines cannot store their layers on the container's overlay file system.
      volumes:
        - /var/lib/skep-ci-docker
        - /var/tmp
        - /tmp
        - /lib/modules:/lib/modules:ro
    env:
      # Java reads the home directory from /etc/passwd, and the scripts read this variable.
      HOME: /root
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git libatomic1
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      # The tests' hosts find Java through the default PATH of SSH.
      - run: ln -s "$JAVA_HOME/bin/java" /usr/local/bin/java
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # for the upgrade from the previous release, and for .ci/lint
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Choose new seeds
        if: inputs.weekly || github.event_name == 'schedule'
        run: echo "MAVEN_ARGS=-Dskep.seed=$GITHUB_RUN_ID -Dskep.fuzz.seed=$GITHUB_RUN_ID" | tee -a "$GITHUB_ENV"
      - run: .ci/run ${{ matrix.part }}
