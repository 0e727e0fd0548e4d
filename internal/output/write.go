package output

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/output/escape"
)

// Write renders all targets, then replaces each file atomically, then writes to
// stdout. So a format that fails to render changes no file, and stdout stays
// empty after any error. Relative files are relative to dir.
func Write(stdout io.Writer, dir string, targets []Target, render func(io.Writer, Target) error) error {
	rendered := make([]bytes.Buffer, len(targets))
	for i, t := range targets {
		if err := render(&rendered[i], t); err != nil {
			return fmt.Errorf("write %s: %w", t.Format, err)
		}
	}
	var forStdout []byte
	for i, t := range targets {
		if t.File == "" {
			forStdout = append(forStdout, printable(t.Format, &rendered[i])...)
		} else if err := writeFile(dir, t.File, rendered[i].Bytes()); err != nil {
			return &Error{Err: fmt.Errorf("write %s: %w", t.File, cause(err))}
		}
	}
	_, err := stdout.Write(forStdout)
	return err
}

// printable returns a rendered format for stdout, which may be a terminal or a CI
// log. HTML and OpenMetrics allow characters that both would act on.
func printable(format string, rendered *bytes.Buffer) []byte {
	if format == "html" || format == "openmetrics" {
		return []byte(escape.Lines(rendered.String()))
	}
	return rendered.Bytes()
}

// writeFile writes to a pipe or a device such as /dev/stderr in place, because a
// rename would replace it with a regular file.
func writeFile(dir, file string, data []byte) error {
	if dir != "" && !filepath.IsAbs(file) {
		file = filepath.Join(dir, file)
	}
	if info, err := os.Lstat(file); err == nil {
		special := !info.Mode().IsRegular()
		if info.Mode()&fs.ModeSymlink != 0 { // a link in a checkout must not redirect the write
			special = strings.HasPrefix(file, "/dev/") || strings.HasPrefix(file, "/proc/")
		}
		if special {
			return os.WriteFile(file, data, 0o644)
		}
	}
	return atomicfile.Write(file, data, 0o644)
}

// cause removes the operation and the temporary path from a file error.
func cause(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return path.Err
	}
	return err
}
