package ci

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
)

func errorOf[T any](_ T, err error) error { return err }

// Callers match *UsageError, so no forwarder may return the internal type alone.
func TestForwardersReturnUsageErrors(t *testing.T) {
	ctx, empty := t.Context(), config.Default()
	empty.Registry = config.Registry{}
	untyped := Events{Name: "a.binpb", Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("")), nil }}
	_, _, openErr := OpenRegistry(ctx, empty)
	_, _, topicErr := ParseTopic("kafka://")
	for name, err := range map[string]error{
		"OpenRegistry": openErr,
		"ParseTopic":   topicErr,
		"Resolve":      errorOf(Resolve(ctx, nil, ".", "a@1")),
		"ParseTime":    errorOf(ParseTime("yesterday", time.Time{})),
		"EventFiles":   errorOf(EventFiles(t.TempDir(), []string{"."}, MessageType{})),
		"Validate":     errorOf(Validate(ctx, empty, Validation{Inputs: []Events{untyped}})),
		"Forks":        errorOf(Forks(ctx, empty, untyped, untyped, MessageType{})),
		"Bundle":       errorOf(Bundle(ctx, nil)),
		"Plans":        errorOf(Plans(ctx, empty, "a")),
		"Serve":        Serve(ctx, empty, Service{}),
	} {
		var usage *UsageError
		if !errors.As(err, &usage) || usage.Hint == "" || ExitCode(report.Report{}, err, config.FailOn{}) != ExitUsage {
			t.Errorf("%s: got %#v, want a *UsageError with a hint", name, err)
		}
	}
}
