package main

import "testing"

func TestPythonVersion(t *testing.T) {
	for version, want := range map[string]string{
		"1.2.3":                  "1.2.3",
		"1.2.3-rc.1":             "1.2.3rc1",
		"1.2.3-beta2":            "1.2.3b2",
		"1.2.3+build.5":          "1.2.3+build.5",
		"0.0.0-0.g3ab9409":       "0.0.0+0.g3ab9409",
		"1.2.3-4-g3ab9409-dirty": "1.2.3+4.g3ab9409.dirty",
	} {
		if got := pythonVersion(version); got != want {
			t.Errorf("%s: got %s, want %s", version, got, want)
		}
	}
}
