package replay

import (
	"os/exec"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/kafka"
)

// kill starts a command, and reports whether it was still running after wait.
func (s *site) kill(cmd *exec.Cmd, wait func()) bool {
	s.must(cmd.Start())
	wait()
	cmd.Process.Kill()
	cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code > 0 {
		s.Fatalf("%v: exit code %d", cmd.Args, code)
	}
	return !cmd.ProcessState.Exited()
}

// killAt starts a replay, and kills it some time after a condition holds.
func (s *site) killAt(condition func() bool, after time.Duration, args ...string) {
	if !s.kill(s.replayCommand(args...), func() { s.await("the run is to be killed", condition); time.Sleep(after) }) {
		s.Fatal("the replay had ended before the kill")
	}
}

// committed counts the records of the target's shortest partition; 0 while the target does not exist.
func (s *site) committed() int {
	if _, _, err := s.client.Held(s.Context(), s.target); err != nil {
		return 0
	}
	return len(slices.MinFunc(s.read(s.target), func(a, b []kafka.Record) int { return len(a) - len(b) }))
}

// interrupt kills a slow run once each partition of the target has some records.
func (s *site) interrupt(records int, args ...string) {
	s.request("", 10)
	s.killAt(func() bool { return s.committed() >= records }, 0, args...)
	s.request("", 1_000_000)
}
