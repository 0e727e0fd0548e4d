# Checks everything once a night, and shows where the repository stands:
# exceptions expire and registries drift also when nobody opens a pull request.
name: evctl nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      security-events: write # for the upload to code scanning
      actions: read # for that upload in a private repository
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: evctl/evctl/ci/templates/action@@EVCTL_REF@
        with:
          args: --all
          sarif: ${{ vars.EVCTL_SARIF }}
        env:
          EVCTL_REGISTRY_USER: ${{ secrets.EVCTL_REGISTRY_USER }}
          EVCTL_REGISTRY_PASSWORD: ${{ secrets.EVCTL_REGISTRY_PASSWORD }}
          EVCTL_CONSUMERS_TOKEN: ${{ secrets.EVCTL_CONSUMERS_TOKEN }}
          EVCTL_DOWNLOAD_URL: ${{ secrets.EVCTL_DOWNLOAD_URL || vars.EVCTL_DOWNLOAD_URL }}
          EVCTL_DOWNLOAD_TOKEN: ${{ secrets.EVCTL_DOWNLOAD_TOKEN }}

  # The dashboard: an artifact of every run, a page if you publish it.
  report:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the history of exceptions
      - uses: evctl/evctl/ci/templates/action@@EVCTL_REF@
        with:
          report: evctl-dashboard
          probe: ${{ vars.EVCTL_PROBE }} # a command that starts the service and runs evctl probe
          evidence: ${{ vars.EVCTL_EVIDENCE }}
        env:
          EVCTL_REGISTRY_USER: ${{ secrets.EVCTL_REGISTRY_USER }}
          EVCTL_REGISTRY_PASSWORD: ${{ secrets.EVCTL_REGISTRY_PASSWORD }}
          EVCTL_CONSUMERS_TOKEN: ${{ secrets.EVCTL_CONSUMERS_TOKEN }}
          EVCTL_DOWNLOAD_URL: ${{ secrets.EVCTL_DOWNLOAD_URL || vars.EVCTL_DOWNLOAD_URL }}
          EVCTL_DOWNLOAD_TOKEN: ${{ secrets.EVCTL_DOWNLOAD_TOKEN }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: evctl-dashboard
          path: evctl-dashboard/
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        if: always() && vars.EVCTL_PAGES == 'true'
        with:
          path: evctl-dashboard/

  # Publishes the probe's results and the lint of Java and Kotlin for the fleet, once the
  # variable EVCTL_EVIDENCE is true. Only this job may write, and it runs none of your code.
  evidence:
    needs: report
    if: always() && vars.EVCTL_EVIDENCE == 'true' && (github.event_name == 'schedule' || github.ref_type == 'branch' && github.ref_name == github.event.repository.default_branch)
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write # for the branch evctl-evidence
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: evctl-dashboard
          path: evctl-dashboard/
      - run: |
          blob=$(git hash-object -w evctl-dashboard/evctl-evidence.json)
          tree=$(printf '100644 blob %s\tevctl-evidence.json\n' "$blob" | git mktree)
          commit=$(git -c user.name=evctl -c user.email=evctl@localhost commit-tree -m "Evidence of $GITHUB_SHA [skip ci]" "$tree")
          git push --quiet --force origin "$commit:refs/heads/evctl-evidence"

  # Off until you set the variable EVCTL_PAGES to true and GitHub Actions as the
  # source of Pages. Mind who can see them: outside of GitHub Enterprise Cloud,
  # the pages of a private repository are public.
  publish:
    needs: report
    if: always() && vars.EVCTL_PAGES == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      actions: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
