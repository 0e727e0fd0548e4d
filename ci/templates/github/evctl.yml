# Checks event contracts in pull requests, merge queues and pushes to the base branch.
name: evctl
on:
  pull_request:
  merge_group:
  push:
    branches: [main, master]

permissions:
  contents: read
  security-events: write # SARIF upload; without it the upload is skipped

# Only a pull request cancels its earlier run: each push has commits of its own.
concurrency:
  group: evctl-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # published versions are read from the history
      - uses: evctl/evctl/ci/templates/action@@EVCTL_REF@
        env:
          # Only for a remote registry. A pull request from a fork has no
          # secrets: it is compared with git alone, and the summary says so.
          EVCTL_REGISTRY_USER: ${{ secrets.EVCTL_REGISTRY_USER }}
          EVCTL_REGISTRY_PASSWORD: ${{ secrets.EVCTL_REGISTRY_PASSWORD }}
