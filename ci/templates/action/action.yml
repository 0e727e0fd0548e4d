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
    - id: release
      shell: bash
      env:
        REF: ${{ github.action_ref }}
        RELEASES: ${{ github.server_url }}/${{ github.action_repository }}/releases/download
      run: sh "$GITHUB_ACTION_PATH/download.sh" "$RELEASES" "$REF" "$RUNNER_TEMP/evctl-action"
    - if: inputs.push != 'true'
      id: modules
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: |
        if [ -n "$(git ls-files ':/go.mod' ':/*/go.mod')" ]; then echo found=true >>"$GITHUB_OUTPUT"; fi
    - if: steps.release.outputs.installed != 'true' || steps.modules.outputs.found == 'true'
      uses: actions/setup-go@v7
      with:
        go-version: "1.26"
        cache: ${{ steps.modules.outputs.found == 'true' }}
        cache-dependency-path: "**/go.sum"
    - if: steps.release.outputs.installed != 'true'
      id: source
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH/../../.."
        hash=$(find . -name .git -prune -o -type f -print0 | sort -z | xargs -0 cat | git hash-object --stdin)
        echo "hash=$hash" >>"$GITHUB_OUTPUT"
    - if: steps.release.outputs.installed != 'true'
      id: binary
      uses: actions/cache@v6
      with:
        path: ${{ runner.temp }}/evctl-action
        key: evctl-${{ runner.os }}-${{ runner.arch }}-${{ steps.source.outputs.hash }}
    - if: steps.release.outputs.installed != 'true' && steps.binary.outputs.cache-hit != 'true'
      shell: bash
      run: CGO_ENABLED=0 go build -C "$GITHUB_ACTION_PATH/../../.." -o "$RUNNER_TEMP/evctl-action/" ./cmd/evctl
    # Later steps of the job can call evctl.
    - shell: bash
      run: echo "$RUNNER_TEMP/evctl-action" >>"$GITHUB_PATH"
    # Analysed Go packages, verdicts and parsed migrations. A stored cache never changes,
    # so each commit stores its own, and starts from the latest one.
    - if: inputs.push != 'true' && env.EVCTL_CACHE != 'off'
      uses: actions/cache@v6
      with:
        path: |
          ${{ env.EVCTL_CACHE || '~/.cache/evctl' }}
          ~/Library/Caches/evctl
        key: evctl-cache-${{ runner.os }}-${{ github.action_ref }}-${{ github.job }}-${{ github.sha }}
        restore-keys: evctl-cache-${{ runner.os }}-${{ github.action_ref }}-
    - shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        BASE: ${{ github.base_ref || github.event.merge_group.base_ref }}
        BEFORE: ${{ github.event_name == 'push' && github.event.before || '' }}
      run: sh "$GITHUB_ACTION_PATH/fetch-base.sh" "$BASE" "$BEFORE"
    - if: steps.modules.outputs.found == 'true'
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: sh "$GITHUB_ACTION_PATH/modules.sh"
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
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ steps.check.outputs.sarif }}
        category: evctl
