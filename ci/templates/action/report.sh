#!/bin/sh
# Writes the dashboard the way the action does: a page, its data and metrics,
# and a summary of the job.
#
#   report.sh EVCTL FOLDER [ARG…]
#
# A repository that could not be checked is on the page; the exit code says so.
# The command in EVCTL_PROBE runs first. If it fails, the page is still written.
# EVCTL_EVIDENCE=true adds the evidence for the fleet.
set -eu
evctl=$1
folder=$2
shift 2
mkdir -p "$folder"
[ "${EVCTL_EVIDENCE:-}" != true ] || set -- --evidence "$folder/evctl-evidence.json" "$@"
code=0
PATH="$(dirname "$evctl"):$PATH" sh -ec "${EVCTL_PROBE:-}" || code=$?
"$evctl" report -f "html=$folder/index.html" -f "json=$folder/dashboard.json" -f "openmetrics=$folder/evctl.prom" -f "csv=$folder/exceptions.csv" -f "markdown=$folder/dashboard.md" "$@" || code=$?
if [ -n "${GITHUB_STEP_SUMMARY:-}" ] && [ -f "$folder/dashboard.md" ]; then
	cat "$folder/dashboard.md" >>"$GITHUB_STEP_SUMMARY"
fi
exit "$code"
