// Package defect confines a panic to one part of the analysis, so that the other parts keep their verdicts.
package defect

import (
	"fmt"
	"os"
	"testing"
)

// Remedy is the fix of a finding about a panic.
const Remedy = "review the code manually, and report this defect of evctl with the output of GOTRACEBACK=system EVCTL_CACHE=off evctl lint"

// Catch runs work, and returns its panic as an error. The caller must report the part that has no result.
//
// A test must fail on any panic, so Catch recovers nothing in a test binary, unless GOTRACEBACK is none.
// Nor does it recover with GOTRACEBACK=system, which the tests of the command set.
func Catch(work func()) (err error) {
	defer func() {
		level := os.Getenv("GOTRACEBACK")
		if level == "system" || testing.Testing() && level != "none" {
			return
		}
		if cause := recover(); cause != nil {
			err = fmt.Errorf("internal error: %v", cause)
		}
	}()
	work()
	return nil
}
