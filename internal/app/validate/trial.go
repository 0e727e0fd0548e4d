package validate

import (
	"bufio"
	"bytes"
	"context"
	"maps"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/dump"
)

// A trial is the outcome of one way to read an input. Its findings are not reported.
type trial struct {
	records, valid int
	complete       bool // the input was read to its end
	marked         bool // wire headers, wrappers or lengths delimit the records, not just lines
}

func (t trial) allValid() bool { return t.complete && t.valid > 0 && t.valid == t.records }

// A trier validates a stream on trial.
type trier func(envelope.Stream) trial

// maxTrial limits the records of a trial.
const maxTrial = 1000

// prepareTrials lets the run's opener recognize a file with one binary record.
func (r *run) prepareTrials(ctx context.Context, source evctl.Source, options envelope.Options) {
	checker, configured := r.checker, len(options.Rules)
	options.Rules = maps.Clone(options.Rules)
	for _, rule := range []evctl.Rule{envelopeRules.PayloadValid, envelopeRules.EventJSON, envelopeRules.EventSize} {
		delete(options.Rules, rule.ID) // with a lower severity, any dump would pass as one record
	}
	if len(options.Rules) < configured {
		checker = envelope.NewChecker(source, options)
	}
	r.try = r.newTrier(ctx, checker)
	if options.Role != envelope.Writer() {
		options.Role = envelope.Writer()
		checker = envelope.NewChecker(source, options)
	}
	r.tryAsWriter = r.newTrier(ctx, checker)
}

func (r *run) newTrier(ctx context.Context, checker *envelope.Checker) trier {
	return func(stream envelope.Stream) trial {
		stream.Plain, stream.Subject = true, r.Subject
		stream.Unordered, stream.Workers, stream.Limit = true, 1, maxTrial
		sum, err := checker.Read(ctx, stream, func(evctl.Finding) {}) // the real reading meets the error again
		t := trial{records: sum.Events, valid: sum.Valid, complete: err == nil && sum.Events < maxTrial, marked: stream.Records != nil}
		if r.toJSON != nil { // the message was decoded, even if its payload has no schema
			t.valid += sum.Unchecked
		}
		return t
	}
}

// tryRecord reports whether data is one valid record.
func (f *inputFile) tryRecord(try trier, data []byte) bool {
	var stream envelope.Stream
	f.attachRecord(data, &stream)
	return try(stream).valid == 1
}

// tryDump reads data as the file's format.
func (f *inputFile) tryDump(try trier, data []byte) trial {
	copied := &inputFile{opener: f.opener, Input: f.Input, sequential: bufio.NewReader(bytes.NewReader(data)), wrappers: dump.Counts{}}
	defer copied.closeDecoder()
	var stream envelope.Stream
	if err := readerFor(copied).attach(copied, &stream); err != nil {
		return trial{}
	}
	if next := stream.Records; next != nil {
		stream.Records = func() (envelope.Record, error) {
			r, err := next()
			for err == nil && len(r.Text) == 0 { // any zero byte is the length of an empty message, which shows nothing
				r, err = next()
			}
			return r, err
		}
	}
	return try(stream)
}
