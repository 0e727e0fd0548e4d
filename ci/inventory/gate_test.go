package inventory

import (
	"testing"
	"testing/fstest"
)

func TestGateOfJobs(t *testing.T) {
	const workflow = ".github/workflows/ci.yml"
	for _, c := range []struct{ file, text, want string }{
		{file: workflow, text: "on: pull_request\nrun: evctl check", want: "on"},
		{file: workflow, text: "on: pull_request\nrun: evctl check --fail-on never", want: "off"},
		{file: workflow, text: "on: pull_request\n# run: evctl check", want: "no job"},
		{file: workflow, text: "on: schedule\nrun: evctl check --all", want: "no job"},
		{file: ".github/workflows/evctl.yml", text: "on: pull_request\nrun: evctl check\ncontinue-on-error: true", want: "off"},
		{file: workflow, text: "on: pull_request\n- run: evctl check\n- run: upload\n  continue-on-error: true", want: "on"},
		{file: ".gitlab-ci.yml", text: "include: .gitlab/evctl.gitlab-ci.yml", want: "on"},
		{file: ".gitlab-ci.yml", text: "test: {script: make}", want: "no job"},
		{file: "Jenkinsfile", text: "sh 'evctl check'", want: "on"},
	} {
		if got := gateOfJobs(fstest.MapFS{c.file: {Data: []byte(c.text)}}); got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.file, c.text, got, c.want)
		}
	}
}
