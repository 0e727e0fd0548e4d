package serve

import (
	"bytes"
	"context"
	"io"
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
func Restore(ctx context.Context, store, file string, stdin io.Reader) error {
	if file == "-" {
		return server.Restore(ctx, store, stdin)
	}
	backup, err := os.Open(file)
	if err != nil {
		return usage.Wrap(err, "")
	}
	defer backup.Close()
	return server.Restore(ctx, store, backup)
}
