package filelock

import (
	"errors"

	"github.com/gofrs/flock"
)

// ErrLocked says that another holder has the lock.
var ErrLocked = errors.New("locked")

// Try takes an advisory lock on a file, which it creates, without waiting.
// The lock ends with the process.
func Try(file string) (unlock func() error, err error) {
	lock := flock.New(file)
	locked, err := lock.TryLock()
	if err != nil {
		return nil, err
	}
	if !locked {
		return nil, ErrLocked
	}
	return lock.Unlock, nil
}
