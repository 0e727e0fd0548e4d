package pin

import (
	"runtime/debug"
	"testing"
)

const commit = "3093ef5c0ffee3093ef5c0ffee3093ef5c0ffee0"

func TestABinaryPinsItsReleaseOrCommit(t *testing.T) {
	for _, c := range []struct {
		version, revision, modified, want string
		warns                             bool
	}{
		{"v1.2.3", commit, "false", "v1.2.3", false},
		{"v1.2.3-rc.1", "", "", "v1.2.3-rc.1", false},
		{"v1.2.3+dirty", commit, "true", commit, true},
		{"v1.2.3-dirty", commit, "true", commit, true},
		{"v1.2.3-4-g3093ef5", commit, "false", commit, false},
		{"v0.0.0-20261201100000-3093ef5c0ffe", commit, "false", commit, false},
		{"v1.2.3-rc.1.0.20261201100000-3093ef5c0ffe", "", "", "3093ef5c0ffe", true},
		{"v0.0.0-0.g3093ef5", "", "", "3093ef5", true},
		{"(devel)", commit, "false", commit, false},
		{"(devel)", "", "", Unknown, true},
	} {
		got, err := Choose("", &debug.BuildInfo{
			Main:     debug.Module{Version: c.version},
			Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: c.revision}, {Key: "vcs.modified", Value: c.modified}},
		})
		if err != nil || got.Ref != c.want || (got.Warning != "") != c.warns {
			t.Errorf("%s: got %+v, %v, want %s", c.version, got, err, c.want)
		}
	}
}

func TestABranchIsRefused(t *testing.T) {
	for asked, ok := range map[string]bool{"v1.2.3": true, commit: true, "main": false, "latest": false, "v1": false, "3093ef5": false} {
		if got, err := Choose(asked, &debug.BuildInfo{}); (err == nil) != ok || ok && got != (Pin{Ref: asked}) {
			t.Errorf("%s: got %+v, %v", asked, got, err)
		}
	}
}
