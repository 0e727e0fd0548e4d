package catalog

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl"
)

// visit runs a request that waits for a budget until the timeout.
func (n node) visit(timeout time.Duration, request func(*Visit) (any, error)) (any, error) {
	ctx, cancel := context.WithTimeout(n.ctx, timeout)
	defer cancel()
	v := &Visit{Context: ctx}
	defer v.Close()
	return request(v)
}

func TestLargeRequestsWaitAndSmallOnesGoOn(t *testing.T) {
	started, release := make(chan struct{}), make(chan struct{})
	n := start(t, t.TempDir(), Options{Decider: deciderFunc(func(_ context.Context, c evctl.Change) (evctl.Judgement, error) {
		if c.New.Subject == "slow" {
			close(started)
			<-release
		}
		return evctl.Judgement{Verdict: evctl.Compatible}, nil
	})})
	documented := func(size int) Request {
		return Request{Content: Content{Text: `{"type":"enum","name":"E","symbols":["A"],"doc":"` + strings.Repeat("x", size) + `"}`}}
	}
	large := must(n.Register(n.ctx, "large", documented(2*smallRequest)))
	must(n.Register(n.ctx, "small", enum()))
	must(n.Register(n.ctx, "large", documented(1)))

	// The client leaves, and its comparison goes on.
	ctx, leave := context.WithCancel(n.ctx)
	go func() { <-started; leave() }()
	slow := &Visit{Context: ctx}
	n.want("50002")(n.Register(slow, "slow", documented(largeSchemas)))
	slow.Close()

	for _, request := range []func(*Visit) (any, error){
		func(v *Visit) (any, error) { return n.Lookup(v, "small", documented(2*smallRequest), Live) },
		func(v *Visit) (any, error) { return n.Check(v, "large", 0, enum()) },
		func(v *Visit) (any, error) { return n.Try(v, "new", referring("large", 1)) },
		func(v *Visit) (any, error) { return n.Format(v, large.Schema, "resolved") },
	} {
		n.want("42901")(n.visit(time.Second, request))
	}
	n.want("small@1#2")(n.visit(time.Minute, func(v *Visit) (any, error) { return n.Lookup(v, "small", enum(), Live) }))
	n.want("large@2#3")(n.visit(time.Minute, func(v *Visit) (any, error) { return n.Lookup(v, "large", documented(1), Live) }))
	n.want("large@2#3")(n.visit(time.Minute, func(v *Visit) (any, error) { return n.Register(v, "large", documented(1)) }))
	n.want("42901")(n.visit(time.Second, func(v *Visit) (any, error) { return n.Register(v, "large", documented(2)) }))
	n.want("large@1#1")(n.visit(time.Minute, func(v *Visit) (any, error) { return n.ByID(v, 1, "", nil) }))
	close(release)
	n.want("large@1#1")(n.Lookup(&Visit{Context: n.ctx}, "large", documented(2*smallRequest), Live))
}

func TestLargeBodiesWait(t *testing.T) {
	n := start(t, t.TempDir(), Options{})
	read := func(size int) func(*Visit) (any, error) {
		return func(v *Visit) (any, error) {
			data, err := io.ReadAll(n.Body(v, io.NopCloser(strings.NewReader(strings.Repeat("x", size))), -1, largeBodies))
			return len(data) == size, err
		}
	}
	// A body of unknown length holds what has arrived.
	first, second := &Visit{Context: n.ctx}, &Visit{Context: n.ctx}
	n.want("true")(read(2 * smallRequest)(first))
	n.want("true")(n.visit(time.Minute, read(4*smallRequest)))
	first.Close()

	first = &Visit{Context: n.ctx}
	n.want("true")(read(largeBodies)(first))
	n.want("true")(read(4 * smallRequest)(second)) // from the spare budget
	n.want("42901")(n.visit(time.Second, read(4*smallRequest)))
	n.want("true")(n.visit(time.Minute, read(smallRequest)))
	first.Close()
	n.want("true")(n.visit(time.Minute, read(4*smallRequest)))
}
