package inventory

import (
	"testing"
	"testing/fstest"
)

func TestGateOfJobs(t *testing.T) {
	const workflow = ".github/workflows/ci.yml"
	const job = "on: pull_request\njobs:\n  check: "
	for _, c := range []struct{ file, text, want string }{
		{file: workflow, text: job + "{steps: [{run: evctl check}, {run: upload, continue-on-error: true}]}", want: "on"},
		{file: workflow, text: job + "{steps: [{run: make evctl}]}", want: "on"},
		{file: workflow, text: job + "{steps: [{run: install evctl}, {run: evctl check --fail-on never}]}", want: "off"},
		{file: workflow, text: job + "{steps: [{run: evctl check || true}]}", want: "off"},
		{file: workflow, text: job + "{steps: [{run: evctl check, continue-on-error: true}]}", want: "off"},
		{file: workflow, text: job + "{if: false, steps: [{run: evctl check}]}", want: "off"},
		{file: workflow, text: job + "{steps: [{uses: evctl/evctl/ci/templates/action@v1}]}", want: "on"},
		{file: workflow, text: job + "{steps: [{uses: evctl/evctl/ci/templates/action@v1, with: {push: true}}]}", want: "off"},
		{file: workflow, text: job + "{} # evctl check", want: "no job"},
		{file: workflow, text: "on: schedule\njobs: {all: {steps: [{run: evctl check}]}}", want: "no job"},
		{file: ".gitlab-ci.yml", text: "include: strict.yml", want: "on"},
		{file: ".gitlab-ci.yml", text: "include: lax.yml", want: "off"},
		{file: ".gitlab-ci.yml", text: "include: strict.yml\nevctl: {allow_failure: true}", want: "off"},
		{file: ".gitlab-ci.yml", text: "include: strict.yml\nevctl: {when: manual}", want: "off"},
		{file: ".gitlab-ci.yml", text: "include: strict.yml\nevctl: {rules: [{when: never}]}", want: "off"},
		{file: ".gitlab-ci.yml", text: "include: strict.yml\nevctl: {rules: [{allow_failure: true}]}", want: "off"},
		{file: ".gitlab-ci.yml", text: "include: .gitlab/evctl.gitlab-ci.yml", want: "on"},
		{file: ".gitlab-ci.yml", text: "test: {script: make}", want: "no job"},
		{file: "Jenkinsfile", text: "sh 'evctl check'", want: "on"},
	} {
		files := fstest.MapFS{
			c.file:       {Data: []byte(c.text)},
			"strict.yml": {Data: []byte("evctl: {script: [evctl check]}")},
			"lax.yml":    {Data: []byte("evctl: {script: [evctl check --fail-on never]}\nnightly: {only: [schedules], script: [evctl check --all]}")},
		}
		if got := gateOfJobs(files); got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.file, c.text, got, c.want)
		}
	}
}
