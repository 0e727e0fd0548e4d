//go:build unix

package scale

import (
	"fmt"
	"slices"
	"testing"

	"github.com/evctl/evctl/tests/support/fastimport"
)

// BenchmarkSharedFile checks a new field in a Protobuf file that twelve files import.
// Ten times the commits of that file should take at most twice the time.
func BenchmarkSharedFile(b *testing.B) {
	const rounds = 7
	for _, commits := range []int{3, 10, 30} {
		b.Run(fmt.Sprintf("%d-to-%d", commits, 10*commits), func(b *testing.B) {
			young, old := sharedFileChange(b, commits), sharedFileChange(b, 10*commits)
			var seconds, ratios []float64
			for range rounds {
				youngCPU, _ := measure(b, young, binary, "check")
				oldCPU, _ := measure(b, old, binary, "check")
				seconds, ratios = append(seconds, oldCPU), append(ratios, oldCPU/youngCPU)
			}
			slices.Sort(seconds)
			slices.Sort(ratios)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(seconds[rounds/2], "cpu-s")
			b.ReportMetric(ratios[rounds/2], "time-ratio")
		})
	}
}

// sharedFileChange returns a repository with the new field in its work tree.
// Before init, each commit added an enum value to the shared file.
func sharedFileChange(b *testing.B, commits int) string {
	const (
		header   = "syntax = \"proto3\";\npackage shop;\n"
		shared   = header + "enum Kind {\n%s}\nmessage Shared { Kind kind = 1; %s }\n"
		importer = header + "import \"shop/shared.proto\";\nmessage Event%c { Shared shared = 1; }\n"
	)
	files := map[string]string{}
	for i := range 12 {
		files[fmt.Sprintf("shop/event_%c.proto", 'a'+i)] = fmt.Sprintf(importer, 'A'+i)
	}
	var stream fastimport.Stream
	var values string
	for i := range commits {
		values += fmt.Sprintf("  KIND_%d = %[1]d;\n", i)
		files["shop/shared.proto"] = fmt.Sprintf(shared, values, "")
		stream.Commit(files)
	}
	dir := b.TempDir()
	stream.Import(b, dir)
	measure(b, dir, binary, "init")
	fastimport.Git(b, dir, "config", "core.hooksPath", "none")
	commit(b, dir)
	fastimport.Git(b, dir, "checkout", "-q", "-b", "change")
	write(b, dir, "shop/shared.proto", fmt.Sprintf(shared, values, "string note = 9;"))
	return dir
}
