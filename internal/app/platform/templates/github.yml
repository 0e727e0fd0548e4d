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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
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
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: evctl-fleet
          path: reports/
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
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
      - uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
