package main

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"runtime/debug"

	"github.com/spf13/cobra"
)

// release is the version that make dist sets at link time.
var release string

func newVersion(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version and build information",
		Example: "  evctl version\n  evctl version -v   # also list the linked modules",
		Args:    takes(0, 0),
		RunE: func(*cobra.Command, []string) error {
			printVersion(a.stdout, buildInfo(), a.verbose)
			return nil
		},
	}
}

// buildInfo describes this binary. Main.Version is never empty.
func buildInfo() *debug.BuildInfo {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	info.Main.Version = cmp.Or(release, info.Main.Version, "(devel)")
	return info
}

// tool is the name and version that reports carry.
func tool() string { return "evctl " + buildInfo().Main.Version }

// pinned is the git ref of evctl that workflows use.
func pinned() string { return gitRef(buildInfo()) }

// gitRef returns the tag that a binary was built from, or else its commit. A
// pseudo-version is no git ref, and GitHub does not resolve its short commit id.
func gitRef(info *debug.BuildInfo) string {
	if tag := regexp.MustCompile(`^v\d+\.\d+\.\d+(-[a-z]+[.\d]{0,4})?$`); tag.MatchString(info.Main.Version) {
		return info.Main.Version
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			return s.Value
		}
	}
	return "main"
}

func printVersion(w io.Writer, info *debug.BuildInfo, dependencies bool) {
	fmt.Fprintln(w, "evctl", info.Main.Version)
	setting := map[string]string{}
	for _, s := range info.Settings {
		setting[s.Key] = s.Value
	}
	if revision := setting["vcs.revision"]; revision != "" {
		if setting["vcs.modified"] == "true" {
			revision += ", with local changes"
		}
		fmt.Fprintf(w, "commit   %s\ndate     %s\n", revision, setting["vcs.time"])
	}
	fmt.Fprintf(w, "module   %s\n", info.Main.Path)
	fmt.Fprintf(w, "go       %s %s/%s\n", info.GoVersion, setting["GOOS"], setting["GOARCH"])
	if !dependencies {
		return
	}
	for _, m := range info.Deps {
		fmt.Fprintf(w, "depends  %s %s\n", m.Path, m.Version)
	}
}
