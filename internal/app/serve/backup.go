package serve

import (
	"bytes"
	"context"
	"io"
	"math"
	"os"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/registry/server"
)

// Backup copies a store to a file, or for "-" to stdout. A failure leaves an earlier backup as it is.
func Backup(ctx context.Context, store, file string, stdout io.Writer) error {
	if file == "-" {
		return server.Backup(ctx, store, stdout)
	}
	var backup bytes.Buffer
	if err := server.Backup(ctx, store, &backup); err != nil {
		return err
	}
	return atomicfile.Write(file, backup.Bytes(), 0o600)
}

// Restore fills an empty store from a file, or for "-" from stdin.
// New ids are above lastID.
func Restore(ctx context.Context, store, file string, lastID int, stdin io.Reader) error {
	if lastID < 0 || lastID >= math.MaxInt32 {
		return usage.Errorf("", "--ids-above must be between 0 and %d", math.MaxInt32-1)
	}
	if file == "-" {
		return server.RestoreAbove(ctx, store, stdin, lastID)
	}
	backup, err := os.Open(file)
	if err != nil {
		return usage.Wrap(err, "")
	}
	defer backup.Close()
	return server.RestoreAbove(ctx, store, backup, lastID)
}
