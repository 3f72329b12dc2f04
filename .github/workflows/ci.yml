# SPDX-License-Identifier: Apache-2.0
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      part:
        description: The part of the soak
        type: choice
        options: [release, nightly]

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.command }}
    runs-on: ubuntu-24.04
    # The gate ends itself after 88 minutes.
    timeout-minutes: ${{ startsWith(matrix.command, 'soak') && 350 || 100 }}
    strategy:
      fail-fast: false
      matrix:
        command: >-
          ${{ fromJSON(
            inputs.part == 'release' && '[
              "soak tools tagged",
              "soak tools seeds races",
              "soak tools repetitions floods",
              "soak tools planted watchers",
              "soak tools installed outages",
              "soak tools recipes loads numbered",
              "soak arm64",
              "soak guest"
            ]'
            || (inputs.part == 'nightly' || github.event_name == 'schedule') && '["soak nightly", "soak tools tagged", "soak tools installed"]'
            || '["run verify", "run tools slow installed", "run tools lint integration"]'
          ) }}
    container:
      # The tests use Debian's servers, mount file systems and create namespaces.
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install the usual tools
        run: |
          apt-get -qq update
          # Node.js needs libatomic1.
          apt-get -qq --yes install binutils bzip2 curl git iproute2 jq libatomic1 openssl procps
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade test builds the previous release.
          persist-credentials: false
      - uses: ./.github/actions/java
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        if: startsWith(matrix.command, 'soak')
        with:
          go-version-file: benchmarks/clusters/go.mod
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - name: Install GCC and Python
        if: startsWith(matrix.command, 'soak')
        run: |
          micromamba create --quiet --yes --prefix /opt/tools --channel conda-forge gcc=16 "python=$(cat .python-version)"
          echo /opt/tools/bin >>"$GITHUB_PATH"
      - run: .ci/${{ matrix.command }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ strategy.job-index }}
          path: |
            target/ci/run
            target/ci/soak
            target/guest/*.log
            target/simulations
            testing/end-to-end/target/fuzz
            testing/end-to-end/target/member-logs

  report:
    # Only the results of all jobs together show whether a test was left out.
    needs: test
    if: inputs.part != 'nightly' && github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v5
        with:
          merge-multiple: true
      - run: .ci/${{ inputs.part == 'release' && 'soak' || 'run' }} report

  advisories:
    # A new advisory is not the fault of a change, so this job blocks none.
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/java
      - run: ./build server -Dcairn.archive=directory
      - uses: google/osv-scanner-action/osv-scanner-action@v2.2.4
        with:
          scan-args: --lockfile=distribution/target/cairn/share/sbom.cdx.json
      - name: Check the Java runtime and the native libraries, which only their CPE names identify
        if: ${{ !cancelled() }}
        uses: anchore/scan-action@v7
        with:
          sbom: distribution/target/cairn/share/sbom.cdx.json
          output-format: table
      - if: ${{ !cancelled() }}
        run: docker build --pull -t cairn -f distribution/target/cairn/share/container/Containerfile distribution/target/cairn
      - name: Check the base image, whose tag has no version for Dependabot to raise
        if: ${{ !cancelled() }}
        uses: anchore/scan-action@v7
        with:
          image: cairn:latest
          only-fixed: true
          output-format: table

  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/java
      - run: mvn -B verify
      - run: testing/arm64

  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: docker compose up --detach --wait --wait-timeout 300
      - name: Write at one member, and read at the others
        run: |
          curl -fsS -X PUT localhost:2379/kv/greeting -d hello
          test "$(curl -fsS localhost:22379/kv/greeting)" = hello
          test "$(curl -fsS localhost:32379/kv/greeting)" = hello
      - if: failure()
        run: docker compose logs

  macos:
    runs-on: macos-15
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/java
      - name: Try the server, as the README does
        timeout-minutes: 30
        run: |
          ./try-cairn &
          server=$!
          until curl -fs -X PUT localhost:12379/kv/greeting -d hello; do
            kill -0 "$server"
            sleep 2
          done
          test "$(curl -fsS localhost:12379/kv/greeting)" = hello
          kill "$server"
      - run: mvn -B verify
