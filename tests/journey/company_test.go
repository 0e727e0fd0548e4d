package journey

import (
	"os/exec"
	"testing"

	"golang.org/x/tools/txtar"
)

// TestCompany follows a company with central schemas. Each chapter is harmless, and is followed by the same planted faults.
func TestCompany(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("needs curl")
	}
	faults, err := txtar.ParseFile("testdata/company/faults.txtar")
	if err != nil {
		t.Fatal(err)
	}
	play(t, joinChapters(t, "testdata/company/[0-9]*.txtar", *faults))
}
