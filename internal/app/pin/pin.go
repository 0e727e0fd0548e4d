// Package pin chooses the copy and the version of evctl that the files of evctl init run: a
// release or a commit, never a branch.
package pin

import (
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/evctl/evctl/internal/app/usage"
)

// A Pin is a git ref of evctl.
type Pin struct {
	Ref     string
	Warning string // what the user must know or do before the ref works; may be empty
}

// Unknown stands where no ref is known. It resolves to nothing, so a job fails and shows it.
const Unknown = "REPLACE-WITH-EVCTL-VERSION"

// Choose returns the ref that the user asked for, else the release that the binary
// was built from, else its commit.
func Choose(asked string, build *debug.BuildInfo) (Pin, error) {
	if asked != "" {
		if !isRelease(asked) && !regexp.MustCompile(`^[0-9a-fA-F]{40}$`).MatchString(asked) {
			return Pin{}, usage.Errorf("want a release such as v1.2.3, or a commit id of 40 digits", "--pin: %q is no release or commit of evctl", asked)
		}
		return Pin{Ref: asked}, nil
	}
	settings := map[string]string{}
	for _, s := range build.Settings {
		settings[s.Key] = s.Value
	}
	version, commit := build.Main.Version, settings["vcs.revision"]
	// A pseudo-version of Go, and a version from git describe, end in a short commit id.
	short := regexp.MustCompile(`(?:\d{14}-|[-.]g)([0-9a-f]{7,})(?:[-+]dirty)?$`).FindStringSubmatch(version)
	switch {
	case short == nil && isRelease(version):
		return Pin{Ref: version}, nil
	case commit != "" && settings["vcs.modified"] == "true":
		return Pin{commit, "this evctl has local changes, and the pinned commit " + commit + " does not"}, nil
	case commit != "":
		return Pin{Ref: commit}, nil
	case short != nil:
		return Pin{short[1], "this evctl knows only the start of its commit id: for GitHub Actions, replace " + short[1] + " with all 40 digits"}, nil
	}
	return Pin{Unknown, "this evctl knows neither its release nor its commit: nothing runs until you replace " + Unknown + " with one"}, nil
}

func isRelease(version string) bool {
	return regexp.MustCompile(`^v\d+\.\d+\.\d+(-[a-z]+[.\d]{0,4})?$`).MatchString(version) && !strings.HasSuffix(version, "-dirty")
}
