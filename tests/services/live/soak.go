package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/sleep"
)

// A Plan describes a soak.
type Plan struct {
	Duration time.Duration // of the load, which goes on until the last kill if the kills take longer
	Kills    int
	Rate     int // orders and transfers per second, at most
	Seed     uint64
	Progress io.Writer // gets a line for each kill

	BusyAccount bool // one account pays half of all transfers
}

const (
	clients = 8

	// momentLimit bounds the wait for a worst moment.
	momentLimit = 2 * time.Second
)

// A target is something to kill.
type target struct {
	kind, name string
	kill       func()
	start      func(context.Context) error
	moment     string // the worst one
	arm        func() Moment
}

// targets returns two targets of each kind. A broker in this process is none.
func (s *System) targets() []target {
	process := func(kind string, p *Process, moment string, arm func() Moment) target {
		return target{kind, p.Name, p.Kill, p.Start, moment, arm}
	}
	list := []target{
		process("handler", s.Orders, "between the vendor's answer and its commit", s.AfterCharge),
		process("handler", s.Ledger, "between a commit and its response", func() Moment { return s.AfterCommit(s.Ledger) }),
	}
	for _, chain := range []struct {
		topic           string
		relay, consumer *Process
	}{{OrdersTopic, s.OrdersRelay, s.Fulfillment}, {LedgerTopic, s.LedgerRelay, s.Billing}} {
		const moment = "between a store and its acknowledgement"
		stored := func() Moment { return s.AfterStore(chain.topic) }
		list = append(list,
			process("relay", chain.relay, moment, stored),
			process("consumer", chain.consumer, "before an offset commit", func() Moment { return s.BeforeOffsetCommit(chain.topic) }),
			target{"database", "postgres", s.Postgres.Crash, func(context.Context) error { return s.Postgres.Restart() }, moment, stored})
		if s.Broker != nil {
			list = append(list, process("broker", s.Broker, moment, stored))
		}
	}
	return list
}

// Soak makes some aggregates fail, loads the services, and kills their parts one at a time. It requires
// the healthy aggregates to finish first. Then it cures the others, drains the system and checks it.
func (s *System) Soak(ctx context.Context, client *Client, plan Plan) (*Report, error) {
	if plan.Rate < 1 || plan.Kills < 0 || plan.Duration <= 0 {
		return nil, errors.New("a soak needs a positive rate and duration, and zero or more kills")
	}
	sick, err := s.infect(ctx, client)
	if err != nil {
		return nil, err
	}
	began, ticks, done := time.Now(), time.NewTicker(time.Second/time.Duration(plan.Rate)), make(chan struct{})
	defer ticks.Stop()
	group, running := errgroup.WithContext(ctx)
	for i := range uint64(clients) {
		group.Go(func() error {
			for random := rand.New(rand.NewPCG(plan.Seed, i+1)); ; {
				select {
				case <-done:
					return nil
				case <-ticks.C:
				}
				if err := client.Random(running, random, plan.BusyAccount); err != nil {
					return err
				}
			}
		})
	}
	kills := killCounts{map[string]int{}, map[string]int{}}
	group.Go(func() (err error) {
		defer close(done)
		if err = s.killAll(running, plan, client, kills); err == nil {
			sleep.For(running, time.Until(began.Add(plan.Duration)))
		}
		return err
	})
	if err := group.Wait(); err != nil {
		return nil, errors.Join(err, s.failure())
	}
	load := time.Since(began).Round(time.Second)
	fmt.Fprintln(plan.Progress, "Draining and checking.")
	report, err := sick.check(ctx)
	if err != nil {
		return nil, errors.Join(err, s.failure())
	}
	var byKind []string
	for _, kind := range []string{"handler", "relay", "consumer", "broker", "database"} {
		byKind = append(byKind, fmt.Sprintf("%s %d (%d)", kind, kills.all[kind], kills.aimed[kind]))
	}
	report.Counts = slices.Insert(report.Counts, 0,
		fmt.Sprintf("load: %v, seed %d", load, plan.Seed),
		fmt.Sprintf("kills (at a worst moment): %s", strings.Join(byKind, ", ")))
	return report, nil
}

// killCounts counts by kind of target.
type killCounts struct{ all, aimed map[string]int }

// killAll takes the targets in rounds, each in a new order. Two rounds of three aim at the worst moments.
func (s *System) killAll(ctx context.Context, plan Plan, client *Client, counts killCounts) error {
	began, random, targets := time.Now(), rand.New(rand.NewPCG(plan.Seed, 0)), s.targets()
	interval := plan.Duration / time.Duration(plan.Kills+1)
	for i := range plan.Kills {
		if i%len(targets) == 0 {
			random.Shuffle(len(targets), func(a, b int) { targets[a], targets[b] = targets[b], targets[a] })
		}
		t, when := targets[i%len(targets)], "at a random moment"
		sleep.For(ctx, time.Until(began.Add(interval*time.Duration(i+1)-time.Duration(random.Float64()*float64(interval/2)))))
		if err := errors.Join(ctx.Err(), s.failure()); err != nil {
			return err
		}
		if i/len(targets)%3 == 2 {
			t.kill()
		} else if t.arm()(ctx, momentLimit, t.kill) {
			when = t.moment
			counts.aimed[t.kind]++
		}
		counts.all[t.kind]++
		fmt.Fprintf(plan.Progress, "%6v  %6d answered  kill %d/%d: %s, %s\n", time.Since(began).Round(time.Second), client.answered.Load(), i+1, plan.Kills, t.name, when)
		sleep.For(ctx, time.Duration(random.Float64()*float64(min(interval/4, time.Second))))
		if err := t.start(ctx); err != nil {
			return err
		}
	}
	return nil
}
