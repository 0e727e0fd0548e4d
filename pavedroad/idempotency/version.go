package idempotency

import "context"

// Version returns the version of the handler with which the operation began. A new operation begins with
// latest, and its first step stores that number. An operation whose handler did not call Version has the version 1.
//
// Call Version before the first step, and keep a path through the handler for each version from oldest to latest.
// For an operation of any other version, Version returns an error and the operation stays unfinished. So during
// a rolling deploy, a process with the old handler leaves the new handler's operations alone.
// [StuckOperation.Version] shows whether an old path is still needed.
//
// A version above 1 needs [Step] and [Call] instead of [Middleware.Checkpoint].
func (m *Middleware[Tx]) Version(ctx context.Context, oldest, latest int) (int, error) {
	op, err := m.lockOperation(ctx)
	if err != nil {
		return 0, err
	}
	defer op.mu.Unlock()
	if op.err = op.steps.admitVersions(oldest, latest); op.err != nil {
		return 0, op.err
	}
	return op.steps.version, nil
}

// admitVersions gives a new operation the latest version, or returns why the handler must not continue.
func (j *journal) admitVersions(oldest, latest int) error {
	hasEnteredStep := j.passed > 0 || j.running != nil
	switch {
	case oldest < 1 || latest < oldest:
		return misuse("it calls Version with %d and %d; want 1 <= oldest <= latest", oldest, latest)
	case hasEnteredStep && !j.versionAsked:
		return misuse("it calls Version after a step; call Version before the first step")
	case j.version == 0:
		j.version = latest
	case j.version < oldest || j.version > latest:
		return misuse("the operation began with version %d, and the handler has the versions %d to %d; deploy a handler with that version", j.version, oldest, latest)
	}
	j.versionAsked = true
	return nil
}
