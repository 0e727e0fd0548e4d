package syntax

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"
)

//go:embed lower.py
var script string

const (
	oldestMinor    = 9           // the script needs Python 3.9
	unknownMinor   = math.MaxInt // such a program may be the newest
	maxAnswerBytes = 64 * maxFileBytes
)

var (
	programName  = regexp.MustCompile(`^python(?:3|3\.(\d+)|3?\.exe)$`)
	errNoAnswer  = errors.New("gave no answer")
	errBadAnswer = errors.New("gave an unexpected answer")
)

// A program is a file that may be a Python interpreter.
type program struct {
	path  string
	minor int // the version in the name of the file, after symbolic links
}

// findPrograms returns the program that EVCTL_PYTHON names, or else the programs of the PATH, newest first.
func findPrograms() (programs []program, err error) {
	if name := os.Getenv("EVCTL_PYTHON"); name != "" {
		if name, err = exec.LookPath(name); err != nil {
			return nil, fmt.Errorf("EVCTL_PYTHON names no program: %w", err)
		}
		name, err = filepath.Abs(name)
		return []program{{path: name, minor: unknownMinor}}, err
	}
	// A GitHub runner has newer versions in its tool cache. Without the variable, the folders are relative.
	cached, _ := filepath.Glob(filepath.Join(os.Getenv("RUNNER_TOOL_CACHE"), "Python", "3.*", "*", "bin"))
	for _, dir := range append(filepath.SplitList(os.Getenv("PATH")), cached...) {
		entries, _ := os.ReadDir(dir)
		for _, entry := range entries {
			if !filepath.IsAbs(dir) || !programName.MatchString(entry.Name()) { // a relative folder is in the repository
				continue
			}
			p := program{path: filepath.Join(dir, entry.Name()), minor: unknownMinor}
			target, _ := filepath.EvalSymlinks(p.path)
			if m := programName.FindStringSubmatch(filepath.Base(target)); m != nil && m[1] != "" {
				p.minor, _ = strconv.Atoi(m[1])
			}
			// A version manager has a slow shim for each installed version, and "python3" is the active one.
			isSpareShim := filepath.Base(dir) == "shims" && entry.Name() != "python3"
			if p.minor >= oldestMinor && !isSpareShim && !slices.Contains(programs, p) {
				programs = append(programs, p)
			}
		}
	}
	if len(programs) == 0 {
		return nil, fmt.Errorf("the PATH has no python3 of version 3.%d or later", oldestMinor)
	}
	slices.SortStableFunc(programs, func(a, b program) int { return cmp.Compare(b.minor, a.minor) })
	return programs, nil
}

// An interpreter is a process that runs the script.
type interpreter struct {
	program // with the version that the process reports
	cmd     *exec.Cmd
	stdin   io.WriteCloser
	stdout  io.ReadCloser
	timeout time.Duration
}

// startNewest starts the newest program that works. A program that hangs is an error, since it would delay every run.
func startNewest(ctx context.Context, programs []program, timeout time.Duration) (newest *interpreter, firstErr error) {
	for _, p := range programs {
		if newest != nil && p.minor < newest.minor {
			break
		}
		in := &interpreter{program: p, timeout: timeout}
		switch err := in.start(ctx); {
		case errors.Is(err, errNoAnswer):
			newest.stop()
			return nil, fmt.Errorf("%s %w", p.path, err)
		case err != nil:
			firstErr = cmp.Or(firstErr, fmt.Errorf("%s does not run as Python 3.%d or later: %w", p.path, oldestMinor, err))
		case in.minor == p.minor: // no later program is newer, and a shim of the same version is slower
			newest.stop()
			return in, nil
		case newest == nil || in.minor > newest.minor:
			newest, in = in, newest
		}
		in.stop()
	}
	if newest == nil {
		return nil, firstErr
	}
	return newest, nil
}

// start runs the script without the environment's settings (-I) and without installed packages (-S).
func (in *interpreter) start(ctx context.Context) (err error) {
	in.cmd = exec.Command(in.path, "-I", "-S", "-c", script)
	in.cmd.Dir = filepath.Dir(in.path) // in the repository, a file such as .tool-versions could make a shim run any program
	if in.stdin, err = in.cmd.StdinPipe(); err != nil {
		return err
	}
	if in.stdout, err = in.cmd.StdoutPipe(); err != nil {
		return err
	}
	if err := in.cmd.Start(); err != nil {
		return err
	}
	version, err := in.exchange(ctx, nil)
	if err != nil || len(version) != 1 {
		return cmp.Or(err, errBadAnswer)
	}
	if in.minor = int(version[0]); in.minor < oldestMinor {
		return fmt.Errorf("the version is 3.%d", in.minor)
	}
	return nil
}

// lower returns the encoded tree of a source.
func (in *interpreter) lower(ctx context.Context, source []byte) ([]byte, error) {
	return in.exchange(ctx, append(binary.LittleEndian.AppendUint32(nil, uint32(len(source))), source...))
}

// exchange writes a request and reads one message. After an error, the interpreter is of no further use.
func (in *interpreter) exchange(ctx context.Context, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, in.timeout, fmt.Errorf("%w within %s", errNoAnswer, in.timeout))
	defer cancel()
	defer context.AfterFunc(ctx, func() { in.stdin.Close(); in.stdout.Close() })()
	in.stdin.Write(request) // a failure shows as a missing answer
	var size uint32
	sizeErr := binary.Read(in.stdout, binary.LittleEndian, &size)
	if size > maxAnswerBytes {
		return nil, errBadAnswer
	}
	answer := make([]byte, size)
	if _, err := io.ReadFull(in.stdout, answer); err != nil || sizeErr != nil {
		in.stop()
		return nil, cmp.Or(context.Cause(ctx), fmt.Errorf("ended with %s", in.cmd.ProcessState))
	}
	return answer, nil
}

// stop ends the process. The interpreter may be nil or stopped.
func (in *interpreter) stop() {
	if in != nil && in.cmd.Process != nil {
		in.cmd.Process.Kill()
		in.cmd.Wait()
	}
}
