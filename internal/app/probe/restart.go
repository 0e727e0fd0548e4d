package probe

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"
)

// restart runs the command of --restart. Its output is discarded: it may hold secrets, and a
// service that it starts in the background would keep a pipe open.
func restart(ctx context.Context, dir, command string) error {
	shell, flag := "sh", "-c"
	if runtime.GOOS == "windows" {
		shell, flag = "cmd", "/C"
	}
	cmd := exec.CommandContext(ctx, shell, flag, command)
	cmd.Dir = dir
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%w; run the command by hand to see its output", err)
	}
	return nil
}
