package git

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os/exec"
	"time"
)

// A process is a long-lived git command that answers the lines of its input.
type process struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	out    *bufio.Reader
	stderr bytes.Buffer
}

func startProcess(cmd *exec.Cmd) (*process, error) {
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p := &process{cmd: cmd, in: in, out: bufio.NewReaderSize(out, 64<<10)}
	cmd.Stderr = &p.stderr
	cmd.WaitDelay = time.Second // the ssh of a partial clone's fetch may outlive git
	return p, cmd.Start()
}

// close waits for the end of the process. The error is like that of Repo.run.
func (p *process) close() error {
	p.in.Close()
	_, _ = io.Copy(io.Discard, p.out)
	err := p.cmd.Wait()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		exit.Stderr = p.stderr.Bytes()
	}
	return err
}
