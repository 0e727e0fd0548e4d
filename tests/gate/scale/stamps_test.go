//go:build unix

package scale

import (
	"fmt"
	"os/exec"
	"slices"
	"syscall"
	"testing"

	"github.com/evctl/evctl/tests/support/fastimport"
)

// BenchmarkStampedReleases checks an optional field in a JSON file that sixteen events share.
// Ten times the releases should take at most twice the time and memory.
func BenchmarkStampedReleases(b *testing.B) {
	const rounds = 7
	for _, releases := range []int{4, 10} {
		b.Run(fmt.Sprintf("%d-to-%d", releases, 10*releases), func(b *testing.B) {
			dirs, metrics := []string{stampedChange(b, releases), stampedChange(b, 10*releases)}, map[string][]float64{}
			for range rounds {
				var cpu, memory [2]float64
				for i, dir := range dirs {
					cmd := exec.Command(binary, "check")
					cmd.Dir, cmd.Env = dir, fastimport.Environment()
					if out, err := cmd.CombinedOutput(); err != nil {
						b.Fatalf("check: %v\n%s", err, out)
					}
					cpu[i] = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
					memory[i] = float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
				}
				for unit, value := range map[string]float64{"cpu-s": cpu[1], "time-ratio": cpu[1] / cpu[0], "maxrss": memory[1], "memory-ratio": memory[1] / memory[0]} {
					metrics[unit] = append(metrics[unit], value)
				}
			}
			b.ReportMetric(0, "ns/op")
			for unit, values := range metrics {
				slices.Sort(values)
				b.ReportMetric(values[rounds/2], unit)
			}
		})
	}
}

// stampedChange returns a repository with the new field in its work tree.
// After the first commit, each release stamped its number into every $id.
func stampedChange(b *testing.B, releases int) string {
	const parts = `"unevaluatedProperties": false, "allOf": [{"$ref": "a.json"}, {"$ref": "b.json"}, {"$ref": "c.json"}, {"$ref": "d.json"}],`
	schema := func(release int, name rune, fields string) string {
		text := fmt.Sprintf(`{"$schema": "https://json-schema.org/draft/2020-12/schema", "$id": "https://example.com/%d/%c.json",`, release, name)
		if name > 'd' {
			text += parts
		}
		for i := range 12 {
			fields += fmt.Sprintf(`"%c%d": {"type": "string"}, `, name, i)
		}
		return text + fmt.Sprintf(`"type": "object", "properties": {%s"%c": {"type": "integer"}}}`, fields, name)
	}
	var stream fastimport.Stream
	for release := range releases + 1 {
		files := map[string]string{}
		for name := 'a'; name < 'a'+20; name++ {
			files[fmt.Sprintf("events/%c.json", name)] = schema(release, name, "")
		}
		stream.Commit(files)
	}
	dir := b.TempDir()
	stream.Import(b, dir)
	measure(b, dir, binary, "init")
	fastimport.Git(b, dir, "config", "core.hooksPath", "none")
	commit(b, dir)
	fastimport.Git(b, dir, "checkout", "-q", "-b", "change")
	write(b, dir, "events/a.json", schema(releases, 'a', `"remark": {"type": "string"}, `))
	return dir
}
