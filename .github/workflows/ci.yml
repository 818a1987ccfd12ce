name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - run: rustup default 1.100 # Each release of clippy adds lints.
      - run: .ci/run

  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
      - run: cargo run -- check
      - run: cargo run -- list
      - run: cargo test
      - run: cargo run -- cluster --help # Builds the server.
      - name: Start the Explorer and the key-value store
        run: |
          cargo run -- explore raft &
          cargo run -- cluster --base-port 8000 &
          request() { curl --fail --silent --show-error --retry 60 --retry-delay 2 --retry-all-errors "$@"; }
          request --output page.html http://127.0.0.1:3000/
          request -X PUT -d hello http://127.0.0.1:8000/kv/greeting
          test "$(request http://127.0.0.1:8002/kv/greeting)" = hello

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        part: [workspace, models, stateright, systems, soaks, coverage, nodes, scenarios, storage, specs, proofs,
               packages, alone, tool, readme, installed, newest, site, platforms, fuzz,
               mutants paxos, load paxos]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The rolling upgrade builds the last release.
      - run: rustup default 1.100
      - run: .ci/long ${{ matrix.part }}

  kani:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
      - run: cargo install --locked kani-verifier && cargo kani setup
      # Without a limit, one harness that does not finish would hide the results of all later ones.
      - run: cargo kani -p synod-proofs -Z unstable-options --harness-timeout 3m | tee kani.log
        shell: bash # With pipefail.
      # Kani reports a cover that no input satisfies, but still succeeds.
      - name: No harness is vacuous
        if: ${{ !cancelled() }}
        run: awk '/cover properties satisfied/ { seen = 1; if ($2 != $4) { print; bad = 1 } } END { exit bad || !seen }' kani.log
