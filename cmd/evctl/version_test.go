package main

import (
	"runtime/debug"
	"testing"
)

func TestWorkflowsArePinnedToAGitRef(t *testing.T) {
	const commit = "3093ef5c0ffee3093ef5c0ffee3093ef5c0ffee0"
	for _, c := range []struct{ version, revision, want string }{
		{"v1.2.3", commit, "v1.2.3"},
		{"v1.2.3-rc.1", "", "v1.2.3-rc.1"},
		{"v1.2.3+dirty", commit, commit},
		{"v1.2.3-4-g3093ef5", commit, commit},
		{"v0.0.0-20261201100000-3093ef5c0ffe", commit, commit},
		{"v1.2.3-rc.1.0.20261201100000-3093ef5c0ffe", "", "main"},
		{"(devel)", "", "main"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.version}}
		if c.revision != "" {
			info.Settings = []debug.BuildSetting{{Key: "vcs.revision", Value: c.revision}}
		}
		if got := gitRef(info); got != c.want {
			t.Errorf("%s: got %s, want %s", c.version, got, c.want)
		}
	}
}
