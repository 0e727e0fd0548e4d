# Runs the gate, .ci/run, for a pull request and before a release.
name: gate
on:
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: true

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # evctl checks this repository against its history
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          cache-dependency-path: "**/go.sum"
      - run: .ci/run --without-corpus
      - name: Say what was not checked
        run: echo "::warning title=Verdicts not checked::The corpus is not in the repository, so make verdicts did not run."
