package diskcache

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestBuildIDIsTheLinkers(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	want, err := exec.Command("go", "tool", "buildid", self).Output()
	if err != nil {
		t.Fatal(err)
	}
	if got := BuildID(); !strings.HasSuffix(string(want), "/"+got+"\n") {
		t.Errorf("got %s, want the end of %s", got, want)
	}
}

func TestProgramsWithoutBuildIDDifferByContent(t *testing.T) {
	idOf := func(tail string) string {
		program := filepath.Join(t.TempDir(), "evctl")
		if err := os.WriteFile(program, append(make([]byte, buildIDOffset), tail...), 0o644); err != nil {
			t.Fatal(err)
		}
		id, err := buildIDOf(program)
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	if one, same, other := idOf("a"), idOf("a"), idOf("b"); one != same || one == other {
		t.Errorf("a program has the ID %s, its copy %s, and another program %s", one, same, other)
	}
}
