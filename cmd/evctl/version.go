package main

import (
	"cmp"
	"fmt"
	"io"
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
