// Package cijob reads CI configuration as GitHub and GitLab document it, so that tests can run
// the jobs that evctl writes. The package knows only what those jobs use.
package cijob

// A Failer ends a test, as testing.T and testscript.TestScript do.
type Failer interface {
	Fatalf(format string, args ...any)
}
