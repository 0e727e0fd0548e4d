//go:build unix

// Package scale measures how the time and memory of commands grow with the
// exceptions file, the baseline, contracts, operations, migrations and the history. Run it with make bench-scale.
package scale

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// The sizes, in entries. A command should need at most 12 times as much for the larger.
const small, large = 10_000, 100_000

// fields is the number of findings in each subject.
const fields = 20

// binary is the path of the evctl under test.
var binary string

func TestMain(m *testing.M) {
	evctltest.Use(func(path string) {
		binary = path
		m.Run()
	})
}

func BenchmarkTenTimesTheSize(b *testing.B) {
	for _, command := range []struct {
		name string
		fill func(b *testing.B, dir string, entries int)
		args string
	}{
		{"ls", fillExceptions, "exceptions ls"},
		{"add", fillExceptions, "exceptions add --renews EX-2024-002 --reason later --owner @orders"},
		{"decide", fillExceptions, "exceptions decide EX-2024-001 --approve --approver @platform"},
		{"prune", fillExceptions, "exceptions prune"},
		{"prune-remove", fillExceptions, "exceptions prune --remove"},
		{"check-exceptions", fillApprovals, "check --all"},
		{"check-baseline", fillBaseline, "check --all"},
	} {
		b.Run(command.name, func(b *testing.B) {
			var cpu, memory [2]float64
			for i, entries := range []int{small, large} {
				dir := b.TempDir()
				write(b, dir, "evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas}\norg: {approvers: [\"@platform\"]}\n")
				run(b, dir, "git", "init -q -b main")
				command.fill(b, dir, entries)
				commit(b, dir)
				state := run(b, dir, binary, command.args)
				cpu[i] = (state.UserTime() + state.SystemTime()).Seconds()
				memory[i] = float64(state.SysUsage().(*syscall.Rusage).Maxrss)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(cpu[1], "cpu-s")
			b.ReportMetric(memory[1], "maxrss") // KiB on Linux, bytes on macOS
			b.ReportMetric(cpu[1]/cpu[0], "time-ratio")
			b.ReportMetric(memory[1]/memory[0], "memory-ratio")
		})
	}
}

// fillExceptions writes one pending exception and expired ones, of which every
// second renews the one before it.
func fillExceptions(b *testing.B, dir string, entries int) {
	var text strings.Builder
	text.WriteString("version: 1\nexceptions:\n")
	for i := 1; i <= entries; i++ {
		fmt.Fprintf(&text, "  - id: EX-2024-%03d\n    rules: [compat/field-type-changed]\n    match: {fingerprint: \"%012x\"}\n", i, i)
		text.WriteString("    reason: the partner moves in spring\n    owner: \"@orders\"\n    filed_at: 2024-01-02\n")
		if i == 1 {
			text.WriteString("    decision: pending\n")
			continue
		}
		text.WriteString("    decision: approved\n    decided_at: 2024-01-02\n    approver: \"@platform\"\n    expires_at: 2024-03-31\n")
		if i%2 == 1 {
			fmt.Fprintf(&text, "    renews: EX-2024-%03d\n", i-1)
		}
	}
	write(b, dir, "evctl.exceptions.yaml", text.String())
	write(b, dir, "schemas/events/order.paid/1.json", `{"type": "object"}`)
}

// fillBreaks writes subjects whose second version breaks every field.
func fillBreaks(b *testing.B, dir string, entries int) {
	for subject := range entries / fields {
		for version, kind := range []string{"integer", "boolean"} {
			var properties []string
			for field := range fields {
				properties = append(properties, fmt.Sprintf(`"s%d_f%d": {"type": %q}`, subject, field, kind))
			}
			file := fmt.Sprintf("schemas/events/order.s%d/%d.json", subject, version+1)
			write(b, dir, file, `{"type": "object", "properties": {`+strings.Join(properties, ", ")+"}}")
		}
	}
}

// fillApprovals writes findings and one approved exception for each. The check
// passes only if all are waived.
func fillApprovals(b *testing.B, dir string, entries int) {
	fillBreaks(b, dir, entries)
	today := time.Now().UTC()
	var text strings.Builder
	text.WriteString("version: 1\nexceptions:\n")
	for i := range entries {
		subject := i / fields
		f := evctl.Finding{Rule: "compat/field-type-changed", Subject: fmt.Sprint("order.s", subject),
			Path: fmt.Sprintf("/properties/s%d_f%d/type", subject, i%fields), Key: "type"}
		fmt.Fprintf(&text, "  - id: EX-2024-%03d\n    rules: [%s]\n    match: {fingerprint: %q, breaks: [1], values: [boolean]}\n", i+1, f.Rule, f.ID())
		text.WriteString("    reason: agreed\n    owner: \"@orders\"\n    filed_at: 2024-01-02\n    decision: approved\n    approver: \"@platform\"\n")
		fmt.Fprintf(&text, "    decided_at: %s\n    expires_at: %s\n", today.Format(time.DateOnly), today.AddDate(0, 2, 0).Format(time.DateOnly))
	}
	write(b, dir, "evctl.exceptions.yaml", text.String())
	commit(b, dir) // approvals count once they are on the base branch
	write(b, dir, "README.md", "Events\n")
}

// fillBaseline writes findings and records them in the baseline.
func fillBaseline(b *testing.B, dir string, entries int) {
	fillBreaks(b, dir, entries)
	commit(b, dir)
	run(b, dir, binary, "check --baseline write")
	text, err := os.ReadFile(filepath.Join(dir, "evctl.baseline.yaml"))
	if got := strings.Count(string(text), "{id:"); err != nil || got < entries {
		b.Fatalf("the baseline has %d entries, want %d: %v", got, entries, err)
	}
}

func write(b *testing.B, dir, name, text string) {
	file := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		b.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		b.Fatal(err)
	}
}

func commit(b *testing.B, dir string) {
	run(b, dir, "git", "add -A")
	run(b, dir, "git", "-c user.name=test -c user.email=test@example.com -c gc.auto=0 commit -q -m files")
}

func run(b *testing.B, dir, program, args string, env ...string) *os.ProcessState {
	var stderr strings.Builder
	cmd := exec.Command(program, strings.Fields(args)...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(os.Environ(), "EVCTL_CACHE=off", "GIT_CONFIG_GLOBAL="+os.DevNull)
	cmd.Env = append(cmd.Env, env...)
	if err := cmd.Run(); err != nil {
		b.Fatalf("%s %s: %v\n%.1000s", program, args, err, stderr.String())
	}
	return cmd.ProcessState
}
