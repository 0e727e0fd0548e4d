// Package filelock serializes the processes that change a file: call [Lock]
// before reading the file, and unlock after writing it. Readers need no lock,
// because package atomicfile replaces files whole.
package filelock

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gofrs/flock"

	"github.com/evctl/evctl/internal/files/atomicfile"
)

// Lock waits for an advisory lock on the directory of file, which need not
// exist yet. The directory outlives a replacement of the file, and locking it
// creates nothing in the work tree. The lock is not reentrant, and ends with
// the process. The error is an [*atomicfile.Error].
func Lock(file string) (unlock func(), err error) {
	lock := flock.New(filepath.Dir(file), flock.SetFlag(os.O_RDONLY))
	if lock.Lock() != nil { // Windows cannot lock a directory
		lock = flock.New(substitute(filepath.Dir(file)))
		if err := lock.Lock(); err != nil {
			return nil, atomicfile.Failed(file, fmt.Errorf("lock: %v", err))
		}
	}
	return func() { _ = lock.Unlock() }, nil
}

// substitute names a temporary file to lock in place of a directory.
func substitute(dir string) string {
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	return filepath.Join(os.TempDir(), fmt.Sprintf("evctl-%.8x.lock", sha256.Sum256([]byte(dir))))
}
