# Publishes the archives, packages and checksums of `make dist` for a version tag that passes the gate.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/gate.yml

  release:
    needs: gate
    permissions:
      contents: write # to create the release
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          check-latest: true # as for govulncheck
          cache: false
      - run: sh packaging/notes.sh "$GITHUB_REF_NAME" CHANGELOG.md >"$RUNNER_TEMP/notes.md"
      - run: sudo apt-get update && sudo apt-get install -y mmdebstrap debian-archive-keyring default-jdk-headless maven
      - run: make dist VERSION="$GITHUB_REF_NAME"
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          case $GITHUB_REF_NAME in *-*) prerelease=true ;; *) prerelease=false ;; esac
          gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --prerelease="$prerelease" --notes-file "$RUNNER_TEMP/notes.md"
