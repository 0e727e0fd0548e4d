# Checks event contracts in pull requests, merge queues and pushes to the base branch.
name: evctl
on:
  pull_request:
  merge_group:
  push:
    branches: [main, master]

permissions:
  contents: read
  pull-requests: write # for the comment
  security-events: write # for the upload to code scanning
  actions: read # for that upload in a private repository

# Only a pull request cancels its earlier run: each push has commits of its own.
concurrency:
  group: evctl-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # published versions are read from the history and the tags
      - uses: evctl/evctl/ci/templates/action@@EVCTL_REF@
        with:
          # Code scanning: set the variable EVCTL_SARIF to true if a private
          # repository has it. Findings are annotations and a summary in any case.
          sarif: ${{ vars.EVCTL_SARIF }}
        env:
          # Only for a remote registry. A pull request from a fork has no
          # secrets: it is compared with git alone, and the summary says so.
          EVCTL_REGISTRY_USER: ${{ secrets.EVCTL_REGISTRY_USER }}
          EVCTL_REGISTRY_PASSWORD: ${{ secrets.EVCTL_REGISTRY_PASSWORD }}
          # Only for a private list of consumers, at an address that the base branch names.
          EVCTL_CONSUMERS_TOKEN: ${{ secrets.EVCTL_CONSUMERS_TOKEN }}
          # Only for a folder with evctl's release files, which saves the build.
          EVCTL_DOWNLOAD_URL: ${{ secrets.EVCTL_DOWNLOAD_URL || vars.EVCTL_DOWNLOAD_URL }}
          EVCTL_DOWNLOAD_TOKEN: ${{ secrets.EVCTL_DOWNLOAD_TOKEN }}

  # Registers what was merged in the remote registry, once the repository variable
  # EVCTL_PUSH is true. Limit the environment, which holds credentials that may
  # write, to the default branch.
  push:
    if: github.event_name == 'push' && vars.EVCTL_PUSH == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: evctl-registry
    concurrency: evctl-push
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          ref: ${{ github.ref }} # the branch's tip, also in a job that waited or is run again
      - uses: evctl/evctl/ci/templates/action@@EVCTL_REF@
        with:
          push: true
        env:
          EVCTL_REGISTRY_USER: ${{ secrets.EVCTL_REGISTRY_USER }}
          EVCTL_REGISTRY_PASSWORD: ${{ secrets.EVCTL_REGISTRY_PASSWORD }}
          EVCTL_CONSUMERS_TOKEN: ${{ secrets.EVCTL_CONSUMERS_TOKEN }}
          EVCTL_DOWNLOAD_URL: ${{ secrets.EVCTL_DOWNLOAD_URL || vars.EVCTL_DOWNLOAD_URL }}
          EVCTL_DOWNLOAD_TOKEN: ${{ secrets.EVCTL_DOWNLOAD_TOKEN }}
