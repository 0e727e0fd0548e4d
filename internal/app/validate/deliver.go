package validate

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
)

// Report runs the request and passes what it found to write, also if the run ends with
// an error. Only after write has succeeded does it commit the offsets of a group.
func (r Request) Report(ctx context.Context, cfg *config.Config, write func(*report.Report) error) error {
	finish := func(reported bool) error { return nil }
	r.Options.finish, r.Open = &finish, interruptible(ctx, r.Open)
	out, err := r.Run(ctx, cfg)
	reported := out.Version != 0
	if reported {
		failed := write(&out)
		err, reported = cmp.Or(failed, err), failed == nil
	}
	return errors.Join(err, finish(reported))
}

// interruptible makes a pipe or terminal that stays silent fail when ctx is done.
func interruptible(ctx context.Context, open func(string) (io.ReadCloser, error)) func(string) (io.ReadCloser, error) {
	return func(name string) (io.ReadCloser, error) {
		source, err := open(name)
		if err != nil {
			return nil, err
		}
		if file, ok := source.(*os.File); ok {
			if info, err := file.Stat(); err != nil || info.Mode().IsRegular() || info.IsDir() {
				return file, nil
			}
		}
		r, w := io.Pipe()
		stop := context.AfterFunc(ctx, func() { w.CloseWithError(ctx.Err()) })
		go func() {
			defer source.Close()
			defer stop()
			_, err := io.CopyBuffer(w, struct{ io.Reader }{source}, make([]byte, 1<<18))
			w.CloseWithError(err)
		}()
		return r, nil
	}
}

// incomplete is the finding that keeps each format of a partial report from showing a pass.
func incomplete(ctx context.Context, err error) evctl.Finding {
	cause := err.Error()
	if errors.Is(ctx.Err(), context.Canceled) {
		cause = "it was interrupted"
	} else if ctx.Err() != nil {
		cause = "it timed out"
	}
	return envelopeRules.RunIncomplete.At(evctl.Position{}, "the run ended before all events were checked: %s", cause)
}
