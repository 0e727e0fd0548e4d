package output

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func renderName(w io.Writer, t Target) error {
	if t.Format == "broken" {
		return errors.New("cannot render")
	}
	_, err := io.WriteString(w, t.Format)
	return err
}

func TestRenderErrorWritesNothing(t *testing.T) {
	dir := t.TempDir()
	var stdout bytes.Buffer
	err := Write(&stdout, dir, []Target{{"text", ""}, {"json", "a"}, {"broken", "b"}}, renderName)
	if files, _ := os.ReadDir(dir); err == nil || len(files) > 0 || stdout.Len() > 0 {
		t.Errorf("error %v, files %v, stdout %q; want an error and no output", err, files, &stdout)
	}
}

func TestSymlinkIsReplacedNotFollowed(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink("other", filepath.Join(dir, "link")); err != nil {
		t.Skip(err)
	}
	if err := Write(io.Discard, dir, []Target{{"json", "link"}}, renderName); err != nil {
		t.Fatal(err)
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 || !files[0].Type().IsRegular() {
		t.Errorf("files %v, want one regular file", files)
	}
}

func TestPipeIsWrittenInPlace(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "pipe")
	if err := exec.Command("mkfifo", pipe).Run(); err != nil {
		t.Skip("mkfifo:", err)
	}
	reader, err := os.OpenFile(pipe, os.O_RDWR, 0) // read-write, so that opening does not block
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if err := Write(io.Discard, "", []Target{{"json", pipe}}, renderName); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Lstat(pipe); err != nil || info.Mode().IsRegular() {
		t.Fatalf("the pipe was replaced (%v)", err)
	}
	got := make([]byte, 4)
	if _, err := io.ReadFull(reader, got); err != nil || string(got) != "json" {
		t.Errorf("read %q, %v; want json", got, err)
	}
}
