# Installs evctl, fetches the history and the Go modules that it reads, and runs
# evctl check, evctl report if `report` names a folder, or evctl registry push.
name: evctl
description: Check event contracts - schemas, envelopes, Go code and the retry standard - and show the event that breaks.
inputs:
  args:
    description: More arguments for the evctl command.
    default: ""
  report:
    description: The folder, relative to the workspace, for the dashboard; nothing is checked then.
    default: ""
  probe:
    description: With report, a shell command that starts the service and runs evctl probe. The dashboard shows its evidence.
    default: ""
  evidence:
    description: With report, true also writes evctl-evidence.json, which a later job publishes for the fleet.
    default: "false"
  push:
    description: Run evctl registry push, which has a check of its own.
    default: "false"
  working-directory:
    description: The folder that holds evctl.yaml.
    default: "."
  sarif:
    description: Upload findings to code scanning - true, false, or auto for public repositories on github.com. A refused upload fails the job.
    default: auto
  comment:
    description: Keep the report as one comment on the pull request. Without the permission to write pull requests, only the job's summary has it.
    default: "true"
  token:
    description: The token that writes the comment.
    default: ${{ github.token }}
runs:
  using: composite
  steps:
    # The ref may be a branch, so the cache's key has a hash of the source. A cloned action has no ref.
    - id: source
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        REF: ${{ github.action_ref }}
        RELEASES: ${{ github.server_url }}/${{ github.action_repository }}/releases/download
      run: |
        go=$({ git grep -hoE '^(go |toolchain go)1\.[0-9]+' -- ':/go.mod' ':/*/go.mod' || true; } | cut -d . -f 2 | sort -n | tail -n 1)
        cd "$GITHUB_ACTION_PATH/../../.."
        case $REF in v[0-9]*.[0-9]*.[0-9]*) echo "release=$RELEASES/$REF" >>"$GITHUB_OUTPUT" ;; esac
        if [ -z "$REF" ] && [ -e .git ]; then REF=$(git describe --tags --exact-match 2>/dev/null || git rev-parse HEAD); fi
        hash=$(find . -name .git -prune -o -type f -print0 | sort -z | xargs -0 cat | git hash-object --stdin)
        printf '%s\n' "pin=$REF" "key=evctl-binary-$RUNNER_OS-$RUNNER_ARCH-$REF-go$go-$hash" >>"$GITHUB_OUTPUT"
    # GitHub gives the cache of a pull request to no branch.
    - id: binary
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ runner.temp }}/evctl-binary
        key: ${{ steps.source.outputs.key }}
    - id: install
      shell: bash
      env:
        EVCTL_PIN: ${{ steps.source.outputs.pin }}
        RELEASE: ${{ steps.source.outputs.release }}
        NO_SECRETS: ${{ github.actor == 'dependabot[bot]' || github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name != github.repository }}
      run: |
        if [ -z "${EVCTL_DOWNLOAD_URL:-}" ]; then
          export EVCTL_DOWNLOAD_URL="$RELEASE" EVCTL_DOWNLOAD_TOKEN='' EVCTL_DOWNLOAD_OPTIONAL=true
        elif [ -z "${EVCTL_DOWNLOAD_TOKEN:-}" ]; then
          export EVCTL_DOWNLOAD_OPTIONAL="$NO_SECRETS"
        fi
        . "$GITHUB_ACTION_PATH/../../../internal/installer/install.sh"
        install_evctl "$RUNNER_TEMP/evctl-binary" "$RUNNER_TEMP/evctl-action" none
        [ -x "$RUNNER_TEMP/evctl-action/evctl" ] || echo build=true >>"$GITHUB_OUTPUT"
        [ -L "$RUNNER_TEMP/evctl-action/evctl" ] || echo save=true >>"$GITHUB_OUTPUT"
    - if: inputs.push != 'true'
      id: modules
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: |
        if [ -n "$(git ls-files ':/go.mod' ':/*/go.mod')" ]; then echo found=true >>"$GITHUB_OUTPUT"; fi
    - if: steps.install.outputs.build == 'true' || steps.modules.outputs.found == 'true'
      uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: "1.26" # a later step gets a newer Go if a go.mod asks for one
        cache: ${{ steps.modules.outputs.found == 'true' }}
        cache-dependency-path: "**/go.sum"
    - if: steps.install.outputs.build == 'true'
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        EVCTL_PIN: ${{ steps.source.outputs.pin }}
      run: |
        . "$GITHUB_ACTION_PATH/../../../internal/installer/install.sh"
        . "$GITHUB_ACTION_PATH/modules.sh"
        newer=$(cd "$(git rev-parse --show-toplevel)" && newer_go)
        export PATH="${newer:+$newer:}$PATH" EVCTL_DOWNLOAD_URL=''
        install_evctl "$RUNNER_TEMP/evctl-binary" "$RUNNER_TEMP/evctl-action" "$GITHUB_ACTION_PATH/../../.."
    # The binary is saved before the check, which may fail.
    - if: steps.install.outputs.save == 'true' && steps.binary.outputs.cache-hit != 'true'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ runner.temp }}/evctl-binary
        key: ${{ steps.source.outputs.key }}
    # Later steps of the job can call evctl.
    - shell: bash
      run: echo "$RUNNER_TEMP/evctl-action" >>"$GITHUB_PATH"
    # Analysed Go packages, verdicts and parsed migrations. A stored cache never changes,
    # so each commit stores its own, and starts from the latest one.
    - if: inputs.push != 'true' && env.EVCTL_CACHE != 'off'
      uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: |
          ${{ env.EVCTL_CACHE || '~/.cache/evctl' }}
          ~/Library/Caches/evctl
        key: evctl-cache-${{ runner.os }}-${{ steps.source.outputs.pin }}-${{ github.job }}-${{ github.sha }}
        restore-keys: evctl-cache-${{ runner.os }}-${{ steps.source.outputs.pin }}-
    - shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        BASE: ${{ github.base_ref || github.event.merge_group.base_ref }}
        BEFORE: ${{ github.event_name == 'push' && github.event.before || '' }}
      run: sh "$GITHUB_ACTION_PATH/fetch-base.sh" "$BASE" "$BEFORE"
    - if: steps.modules.outputs.found == 'true'
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: |
        cd "$(git rev-parse --show-toplevel)"
        . "$GITHUB_ACTION_PATH/modules.sh"
        newer=$(newer_go)
        [ -z "$newer" ] || echo "$newer" >>"$GITHUB_PATH"
        PATH="${newer:+$newer:}$PATH" download_modules
    - if: inputs.report != ''
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        OUTPUT: ${{ github.workspace }}/${{ inputs.report }}
        EVCTL_PROBE: ${{ inputs.probe }}
        EVCTL_EVIDENCE: ${{ inputs.evidence }}
      run: sh "$GITHUB_ACTION_PATH/report.sh" "$RUNNER_TEMP/evctl-action/evctl" "$OUTPUT" ${{ inputs.args }}
    - if: inputs.push == 'true'
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: |
        "$RUNNER_TEMP/evctl-action/evctl" registry push ${{ inputs.args }}
    - if: inputs.report == '' && inputs.push != 'true'
      id: check
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        FORK: ${{ github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name != github.repository }}
        PUBLIC: ${{ github.server_url == 'https://github.com' && github.event.repository.visibility == 'public' }}
        COMMENT: ${{ inputs.comment }}
        EVCTL_COMMENT_TOKEN: ${{ inputs.token }}
        UPLOAD: ${{ inputs.sarif }}
        SARIF: ${{ runner.temp }}/evctl.sarif
      run: sh "$GITHUB_ACTION_PATH/check.sh" "$RUNNER_TEMP/evctl-action/evctl" ${{ inputs.args }}
    - if: always() && steps.check.outputs.sarif != ''
      uses: github/codeql-action/upload-sarif@8aad20d150bbac5944a9f9d289da16a4b0d87c1e # v4.36.2
      with:
        sarif_file: ${{ steps.check.outputs.sarif }}
        category: evctl
