package validate

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/syntax/frames"
)

const (
	pipeBuffer    = 64 << 10
	requestRoom   = 1 << 20   // in a request beside the value: for the topic, the key and the headers
	maxRequest    = 100 << 20 // a broker's default limit; an unchecked record may exceed the validator's
	maxViolations = 20
	parentPoll    = time.Second
)

// ServePipe validates the records that the parent process sends, until the input ends, the parent
// is gone or ctx is done. docs/reference/serve.md specifies the protocol. With a bundle, cfg may be
// nil. The caller reports an error to the parent with [RefusePipe].
func ServePipe(ctx context.Context, cfg *config.Config, s Service, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	parent := os.Getppid()
	done := make(chan error, 1)
	go func() { done <- s.servePipe(ctx, cfg, in, out) }()
	// The input outlives the parent if another process has inherited the pipe.
	for os.Getppid() == parent {
		select {
		case err := <-done:
			return err
		case <-ctx.Done():
			return nil
		case <-time.After(parentPoll):
		}
	}
	return nil
}

// RefusePipe tells the parent process why the server ends. A failed write means that the parent is gone.
func RefusePipe(out io.Writer, message string) {
	out.Write(frames.Append(nil, "error", message))
}

func (s Service) servePipe(ctx context.Context, cfg *config.Config, in io.Reader, out io.Writer) (err error) {
	schemas, err := s.openSchemas(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, schemas.close()) }()
	p := &pipe{role: s.Role}
	if p.validator, err = s.validator(ctx, schemas, p); err != nil {
		return err
	}
	return p.serve(in, out, cmp.Or(schemas.options.Registry, bundlefile.DefaultRegistry))
}

// A pipe answers requests in order, on one goroutine. It allocates nothing for a valid record.
type pipe struct {
	validator *envelope.Validator
	role      envelope.Role
	request   pipeRequest
	judgement envelope.Judgement // of the last record
}

func (p *pipe) Observe(j envelope.Judgement) { p.judgement = j }

func (*pipe) ObserveLoad(envelope.LoadReport) {}

func (p *pipe) serve(in io.Reader, out io.Writer, registry string) error {
	answers := bufio.NewWriterSize(out, pipeBuffer)
	requests := frames.Reader{
		From:  bufio.NewReaderSize(frames.Answering{Requests: in, Answers: answers}, pipeBuffer),
		Limit: max(p.validator.MaxBytes()+requestRoom, maxRequest),
	}
	for answer := []string{"ready", registry}; ; {
		answers.Write(frames.Append(answers.AvailableBuffer(), answer...)) // the next read returns the error
		frame, size, err := requests.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case size > requests.Limit:
			message := fmt.Sprintf("record size of %d bytes exceeds the limit of %d", size, requests.Limit)
			answer = []string{"invalid", rules.EventSize.ID, "", message}
		default:
			answer = p.answer(frame)
		}
		if size > p.validator.MaxBytes()+requestRoom { // release the large buffer
			requests, p.request = frames.Reader{From: requests.From, Limit: requests.Limit}, pipeRequest{}
		}
	}
}

// answer returns the fields of the answer to a request.
func (p *pipe) answer(frame []byte) []string {
	r := &p.request
	err := r.parse(frame)
	switch {
	case err != nil:
		return []string{"error", "malformed request: " + err.Error()}
	case r.key.Unknown:
		err = p.validator.ValidateForTopic(p.role, r.topic, r.headers, r.value)
	default:
		err = p.validator.ValidateKafkaRecord(p.role, r.topic, r.key.Bytes, r.headers, r.value)
	}
	if err != nil {
		return refusal(err)
	}
	return warnings(p.judgement)
}

// refusal leaves out the warnings of an invalid record, so that the first violation is a reason to refuse it.
func refusal(err error) []string {
	invalid, ok := errors.AsType[*envelope.InvalidError](err)
	if !ok || invalid.Temporary() {
		return []string{"error", err.Error()}
	}
	fields, listed := []string{"invalid"}, 0
	for _, v := range invalid.Violations() {
		if v.Severity >= evctl.Error && listed < maxViolations {
			fields = append(fields, v.Rule, v.Field(), v.Message)
			listed++
		}
	}
	return fields
}

// warnings returns no field for a record without a warning.
func warnings(j envelope.Judgement) []string {
	if !j.Unchecked && j.Warnings == (envelope.Warnings{}) {
		return nil
	}
	fields := []string{"warning"}
	switch {
	case j.Exempt: // without a message, clients count the record and log nothing
		fields = append(fields, rules.PayloadUnchecked.ID, "", "")
	case j.Unchecked:
		fields = append(fields, rules.PayloadUnchecked.ID, "", "the payload or its schema id could not be checked")
	}
	for rule := range j.Warnings.Rules() {
		fields = append(fields, rule, "", "")
	}
	return fields
}
