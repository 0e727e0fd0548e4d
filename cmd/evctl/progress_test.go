package main

import (
	"testing"
	"time"

	"github.com/evctl/evctl/internal/app/validate"
)

func TestProgressText(t *testing.T) {
	for _, test := range []struct {
		validate.Progress
		want string
	}{
		{validate.Progress{Bytes: 5 << 10, Events: 40, Invalid: 3}, " 5 KiB, 40 events (20/s), 3 invalid"},
		{validate.Progress{Size: 4 << 20, Events: 40}, " 0 KiB, 40 events (20/s), 0 invalid"},
		{validate.Progress{Bytes: 1 << 20, Size: 4 << 20, Events: 40}, " 1.0 MiB, 40 events (20/s), 0 invalid, 25 %, 6s left"},
		{validate.Progress{Bytes: 5 << 20, Size: 4 << 20, Events: 40}, " 5.0 MiB, 40 events (20/s), 0 invalid, 100 %, 0s left"},
	} {
		if got := progressText(test.Progress, 2*time.Second); got != test.want {
			t.Errorf("%+v: got %q, want %q", test.Progress, got, test.want)
		}
	}
}

func TestStepText(t *testing.T) {
	for done, want := range []string{"comparing versions: subject 1 of 2", "comparing versions: subject 2 of 2", "checking"} {
		if got := stepText("comparing versions", done, 2); got != want {
			t.Errorf("after %d subjects: got %q, want %q", done, got, want)
		}
	}
}
