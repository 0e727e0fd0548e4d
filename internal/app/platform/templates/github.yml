# Checks the repositories in fleet.yaml once a night. The secret EVCTL_FLEET_TOKEN
# must be able to read their contents.
name: evctl fleet
on:
  schedule:
    - cron: "47 3 * * *"
  workflow_dispatch:

permissions:
  contents: write # for the branch evctl-reports

concurrency: evctl-fleet

jobs:
  fleet:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: stable # no team's go.mod asks for a newer one
          cache: false
      - uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: .evctl-cache
          key: evctl-fleet-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: evctl-fleet-
      - run: sh fleet.sh "$GITHUB_SERVER_URL"
        env:
          EVCTL_FLEET_TOKEN: ${{ secrets.EVCTL_FLEET_TOKEN }}
          EVCTL_GIT_URL: ${{ vars.EVCTL_GIT_URL }} # only for a mirror of evctl
          # Only for a folder with evctl's release files, which saves the build.
          EVCTL_DOWNLOAD_URL: ${{ secrets.EVCTL_DOWNLOAD_URL || vars.EVCTL_DOWNLOAD_URL }}
          EVCTL_DOWNLOAD_TOKEN: ${{ secrets.EVCTL_DOWNLOAD_TOKEN }}
          # Only for brokers in fleet.yaml; kafka in platform.yaml has the other settings.
          EVCTL_KAFKA_USER: ${{ secrets.EVCTL_KAFKA_USER }}
          EVCTL_KAFKA_PASSWORD: ${{ secrets.EVCTL_KAFKA_PASSWORD }}
          EVCTL_KAFKA_TOKEN: ${{ secrets.EVCTL_KAFKA_TOKEN }}
          EVCTL_KAFKA_OAUTH_CLIENT_SECRET: ${{ secrets.EVCTL_KAFKA_OAUTH_CLIENT_SECRET }}
          EVCTL_KAFKA_OAUTH_URL: ${{ vars.EVCTL_KAFKA_OAUTH_URL }}
          EVCTL_KAFKA_OAUTH_CLIENT_ID: ${{ vars.EVCTL_KAFKA_OAUTH_CLIENT_ID }}
          EVCTL_KAFKA_OAUTH_SCOPE: ${{ vars.EVCTL_KAFKA_OAUTH_SCOPE }}
      - uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        if: always()
        with:
          path: .evctl-cache
          key: evctl-fleet-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: evctl-fleet
          path: reports/
      - uses: actions/upload-pages-artifact@v5
        if: always() && vars.EVCTL_PAGES == 'true'
        with:
          path: reports/

  # Off until you set the variable EVCTL_PAGES to true and GitHub Actions as the source
  # of Pages. Outside of GitHub Enterprise Cloud, the pages of a private repository are public.
  publish:
    needs: fleet
    if: always() && vars.EVCTL_PAGES == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      actions: read
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v5
