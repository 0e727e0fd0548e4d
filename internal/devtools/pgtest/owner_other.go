//go:build !unix

package pgtest

import (
	"fmt"
	"os/exec"
	"syscall"
)

func ownerOf(string) (*syscall.SysProcAttr, error) {
	return nil, fmt.Errorf("a temporary PostgreSQL needs Linux or macOS: %w", exec.ErrNotFound)
}
