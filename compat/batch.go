package compat

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules/parse"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// MaxLine is the largest line of a batch in bytes, its newline included.
const MaxLine = jsondoc.MaxBytes

// An answer is one line of a batch's output.
type answer struct {
	ID      json.RawMessage `json:"id"` // as it stood in the case; null if the line is unreadable
	Verdict evctl.Verdict   `json:"verdict"`
	Reasons []reason        `json:"reasons"`
	Elapsed int64           `json:"elapsed_us"` // microseconds
}

// A reason is a finding of severity Warning or Error, in one direction and
// against one version.
type reason struct {
	Rule      string          `json:"rule"`
	Direction evctl.Direction `json:"direction,omitempty"`
	Path      string          `json:"path"`
	Message   string          `json:"message"`
	Levels    []string        `json:"levels,omitempty"` // of Protobuf
	Witness   *evctl.Witness  `json:"witness,omitempty"`
	Version   int             `json:"version,omitempty"` // counts from 1 along the case's history
}

// Batch reads cases, one JSON object a line, and writes one answer a line, in
// order, each as soon as it and those before it are known; as many cases as
// there are processors are at work at once. A case has the members id, format,
// draft, old or history, new, refs {old, new}, message, mode, policy, formats
// and level; others are passed over. A line that is no case gets the answer
// invalid and the batch goes on. The error is a failure to read or write, or the
// end of ctx.
func (d *Decider) Batch(ctx context.Context, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // a reader that waits for in ends with its next line
	processors := runtime.GOMAXPROCS(0)
	queue := make(chan chan answer, processors-1)
	lines := make(chan batchLine)
	spare := make(chan []byte, processors+1) // lines that are answered
	for range processors {
		go d.work(ctx, lines, spare)
	}
	failed := make(chan error, 1)
	go func() {
		defer close(queue)
		defer close(lines)
		failed <- readBatch(ctx, in, queue, lines, spare)
	}()
	for slot := range queue {
		a := <-slot
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := writeAnswer(out, a); err != nil {
			return fmt.Errorf("write batch: %w", err)
		}
	}
	return <-failed
}

// A batchLine is a line of the input, or why it is none, and where its answer goes.
type batchLine struct {
	text []byte
	err  error
	slot chan<- answer
}

func (d *Decider) work(ctx context.Context, lines <-chan batchLine, spare chan<- []byte) {
	var room, latest []byte
	for line := range lines {
		if line.err != nil {
			line.slot <- unreadable(nil, line.err)
			continue
		}
		start := time.Now()
		room = slices.Grow(room, len(line.text))
		if c, err := readCase(line.text, room, latest); err != nil {
			line.slot <- unreadable(c.id, err)
		} else {
			line.slot <- d.answer(ctx, c, start)
			latest = c.change.New.Text
		}
		select {
		case spare <- line.text[:0]:
		default:
		}
	}
}

// readBatch hands out each case once there is room in the queue, which keeps
// the answers in order.
func readBatch(ctx context.Context, in io.Reader, queue chan<- chan answer, lines chan<- batchLine, spare <-chan []byte) error {
	r := bufio.NewReaderSize(in, 256<<10)
	for {
		var room []byte
		select {
		case room = <-spare:
		default:
		}
		line, err := appendLine(room, r)
		switch {
		case err == io.EOF:
			return nil
		case err != nil && !errors.Is(err, errLongLine):
			return fmt.Errorf("read batch: %w", err)
		}
		slot := make(chan answer, 1)
		select {
		case queue <- slot:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		lines <- batchLine{line, err, slot} // each slot in the queue is one line at work
	}
}

var errLongLine = errors.New("over the limit")

// appendLine appends the next line without its newline; of a line over MaxLine
// it keeps nothing and reads to its end.
func appendLine(line []byte, r *bufio.Reader) ([]byte, error) {
	size := 0
	for {
		part, err := r.ReadSlice('\n')
		size += len(part)
		if size <= MaxLine {
			line = append(line, part...)
		}
		switch {
		case err == bufio.ErrBufferFull:
			continue
		case err != nil && (err != io.EOF || size == 0):
			return nil, err
		case size > MaxLine:
			return nil, fmt.Errorf("the line is %w of %d bytes", errLongLine, MaxLine)
		}
		return bytes.TrimRight(line, "\r\n"), nil
	}
}

func writeAnswer(out io.Writer, a answer) error {
	if a.Reasons == nil {
		a.Reasons = []reason{}
	}
	var line bytes.Buffer
	enc := json.NewEncoder(&line)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(a); err != nil {
		return err
	}
	_, err := io.WriteString(out, escape.JSON(line.String()))
	return err
}

func unreadable(id json.RawMessage, err error) answer {
	return answer{ID: id, Verdict: evctl.Invalid, Reasons: []reason{{Rule: parse.BatchCase.ID, Message: err.Error()}}}
}

func (d *Decider) answer(ctx context.Context, c batchCase, start time.Time) answer {
	a, err := d.answerCase(ctx, c)
	if err != nil {
		a = answer{ID: c.id, Verdict: evctl.Undecided, Reasons: []reason{{Rule: "compat/undecided", Message: err.Error()}}}
	}
	a.Elapsed = time.Since(start).Microseconds()
	return a
}

// answerCase decides version by version: a reason names one version, and its
// witness has to be an event of that one.
func (d *Decider) answerCase(ctx context.Context, c batchCase) (answer, error) {
	a := answer{ID: c.id, Verdict: evctl.Compatible}
	versions := d.prepare(c.change)
	first := map[[3]string]int{} // the comparison that first gave a reason of no version: each may give it again
	for i := range max(len(versions), 1) {
		end := min(i+1, len(versions))
		j, err := d.decide(ctx, c.change, versions[i:end], end == len(versions))
		if err != nil {
			return answer{}, err
		}
		a.Verdict = worse(a.Verdict, j.Verdict)
		for _, r := range reasons(j, c.history) {
			if says := [3]string{r.Rule, r.Path, r.Message}; r.Version == 0 {
				if by, said := first[says]; said && by != i {
					continue
				}
				first[says] = i
			}
			a.Reasons = append(a.Reasons, r)
		}
	}
	return a, nil
}

// reasons spells out the findings about one version, one for each direction.
func reasons(j evctl.Judgement, history bool) []reason {
	var list []reason
	for _, f := range j.Findings {
		if f.Severity < evctl.Warning {
			continue
		}
		for _, side := range f.ByDirection() {
			r := reason{Rule: f.Rule, Direction: side.Direction, Path: f.Path, Message: side.Message, Levels: f.Levels, Witness: side.Witness}
			if j.Verdict == evctl.Invalid { // which of the schemas it is
				r.Message = f.Position.String() + ": " + side.Message
			}
			if history && len(side.Breaks) > 0 {
				r.Version = side.Breaks[0]
			}
			list = append(list, r)
		}
	}
	return list
}
