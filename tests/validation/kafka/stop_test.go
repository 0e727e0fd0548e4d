package kafka

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/ci/tally"
	command "github.com/evctl/evctl/internal/app/validate"
	ours "github.com/evctl/evctl/internal/kafka"
)

// interrupt runs a request until it has checked two events, and returns the rules of its findings.
func interrupt(t *testing.T, request command.Request, failure error) (rules []string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	request.Options.Progress = func(p command.Progress) {
		if p.Events == 2 {
			cancel()
		}
	}
	err := request.Report(ctx, nil, func(r *report.Report) error {
		for _, f := range r.Findings {
			rules = append(rules, f.Rule)
		}
		return failure
	})
	if err == nil {
		t.Error("an interrupted run has no error")
	}
	slices.Sort(rules)
	return rules
}

var gapSoFar = []string{"envelope/run-incomplete", "envelope/version-gap"}

// An open transaction keeps the runs from ending. A gap is found again only from the start.
func TestGroupCommitsOnlyWhatItHasReported(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.write([2]int{1, 1}, [2]int{3, 1})
	open := l.begin()
	request := command.Request{Args: []string{"kafka://" + l.ListenAddrs()[0] + "/parcels"}, Group: "g"}
	for _, failure := range []error{errors.New("the disk is full"), nil} {
		if got := interrupt(t, request, failure); !slices.Equal(got, gapSoFar) {
			t.Errorf("got %v", got)
		}
	}
	l.must(open.EndTransaction(t.Context(), kgo.TryCommit))
	l.expect("g", impatient, "1 events")
}

func TestSilentInputIsInterrupted(t *testing.T) {
	t.Parallel()
	r, w := io.Pipe()
	defer w.Close()
	go func() { _, _ = io.WriteString(w, event(0, 1)+"\n"+event(0, 3)+"\n") }()
	request := command.Request{Args: []string{"-"}, Open: func(string) (io.ReadCloser, error) { return r, nil }}
	request.Options.Tally = &tally.Tally{}
	if got := interrupt(t, request, nil); !slices.Equal(got, gapSoFar) {
		t.Errorf("got %v", got)
	}
	if got := request.Options.Tally.Rules(); len(got) != len(gapSoFar) {
		t.Errorf("the summary has %v", got)
	}
}

// The first member has read all but waits for a transaction, when the second takes half of its partitions.
func TestPartitionsThatMoveAreReportedOnce(t *testing.T) {
	t.Parallel()
	l := &log{T: t, Cluster: broker(t)}
	fill(t, l.Cluster)
	open := l.client(kgo.TransactionalID("open"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	l.must(open.BeginTransaction())
	l.must(open.ProduceSync(t.Context(), &kgo.Record{Topic: "parcels", Key: key(9), Value: []byte(event(9, 1))}).FirstErr())
	file := filepath.Join(t.TempDir(), "client.properties")
	l.must(os.WriteFile(file, []byte("request.timeout.ms=180000"), 0o600))
	topic := ci.Topic{Group: "g", Environ: func(name string) string {
		return map[string]string{ours.EnvProperties: file, ours.EnvTLS: "off"}[name]
	}}
	reports := make(chan report.Report, 2)
	var summary tally.Tally
	for _, events := range []int{240, 1} {
		reached := make(chan struct{})
		signal := sync.OnceFunc(func() { close(reached) })
		go func() {
			defer signal()
			reports <- validate(t, l.Cluster, topic, ci.Validation{Tally: &summary, Progress: func(p ci.Progress) {
				if p.Events >= events {
					signal()
				}
			}})
		}()
		<-reached
	}
	l.must(open.EndTransaction(t.Context(), kgo.TryCommit))
	a, b := <-reports, <-reports
	if events := a.Families[0].Counts["events"] + b.Families[0].Counts["events"]; events != 241 || len(a.Findings)+len(b.Findings) != 1 {
		t.Errorf("got %d events, and the findings %v and %v", events, a.Findings, b.Findings)
	}
	events := 0
	for _, kind := range summary.Kinds() {
		events += kind.Events
	}
	if events != 241 {
		t.Errorf("the summaries count %d events", events)
	}
}
