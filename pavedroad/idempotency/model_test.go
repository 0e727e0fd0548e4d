package idempotency

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// An ending is how one attempt of a random handler ends.
type ending int

const (
	succeed ending = iota
	refuse
	decline // refuse, and keep the writes
	reject  // a status that is not stored
	fail
	failAfterSuccess
	crash
	staySilent
	stallAndSucceed
	stallAndRefuse
	endings
)

// testModel sends random handlers random retries, on two processes that name the operation
// differently. Each phase of a handler writes one effect, and all but the last end in a checkpoint.
func testModel[Tx any](f *fixture[Tx]) {
	const operations, lease = 60, 150 * time.Millisecond
	var services []*service[Tx]
	for _, name := range []string{"pay", "settle"} {
		s := f.serviceAt(f.url, 8, Options{Lease: lease})
		services = append(services, s.named("/{n}/{phases}", name, func(w http.ResponseWriter, r *http.Request) error {
			ctx, next := r.Context(), 0
			phases, _ := strconv.Atoi(r.PathValue("phases"))
			var stopAt int
			var end ending
			fmt.Sscan(r.Header.Get("Plan"), &stopAt, &end)
			if _, err := s.RecoveryPoint(ctx, &next); err != nil {
				return err
			}
			for ; ; next++ {
				if _, err := s.write(ctx, fmt.Sprint(r.PathValue("n"), ".", next)); err != nil {
					return err
				}
				if next == phases-1 || next >= stopAt {
					break
				}
				if err := s.Checkpoint(ctx, "phase", next+1); err != nil {
					return err
				}
			}
			if end == stallAndSucceed || end == stallAndRefuse {
				<-ctx.Done()
			}
			status := map[ending]int{succeed: 201, refuse: 422, decline: 402, reject: 400, failAfterSuccess: 202, stallAndSucceed: 201, stallAndRefuse: 409}[end]
			if status != 0 {
				w.WriteHeader(status)
				fmt.Fprint(w, next, " ", r.Header.Get("Attempt"))
			}
			switch end {
			case decline:
				KeepWrites(ctx)
			case fail, failAfterSuccess:
				return errors.New("failed")
			case crash:
				panic("crashed")
			}
			return nil
		}))
	}

	var clients sync.WaitGroup
	running := make(chan struct{}, 4)
	for n := range operations {
		clients.Go(func() {
			running <- struct{}{}
			defer func() { <-running }()
			random := rand.New(rand.NewPCG(1, uint64(n)))
			key, target := NewKey(), fmt.Sprintf("/%d/%d", n, 1+random.IntN(3))
			outcomes := map[string]bool{}
			for round := 0; len(outcomes) == 0 || round < 3; round++ {
				replies, copies := make(chan reply), 1+random.IntN(2)
				for c := range copies {
					r, s := request(target, key, ""), services[random.IntN(2)]
					r.Header.Set("Plan", fmt.Sprint(random.IntN(3), " ", random.IntN(int(endings))))
					r.Header.Set("Attempt", fmt.Sprint(round, "-", c))
					go func() { replies <- s.do(r) }()
				}
				for range copies {
					if got := <-replies; final(got.Code, got.Header()) {
						outcomes[fmt.Sprint(got.Code, " ", got.Body)] = true
					}
				}
			}
			stored := f.value("SELECT response_code || ' ' || convert_from(response_body, 'UTF8') FROM idempotency_keys WHERE idem_key = '" + key + "'")
			var status, last int
			if fmt.Sscan(stored, &status, &last); len(outcomes) != 1 || !outcomes[stored] || status != 201 && status != 402 && status != 422 {
				f.Errorf("operation %d: the clients got %v, and the record has %q", n, outcomes, stored)
			}
			var want []string
			for phase := 0; phase < last || phase == last && status != 422; phase++ {
				want = append(want, fmt.Sprint(n, ".", phase))
			}
			f.want(fmt.Sprintf("SELECT string_agg(name, ' ' ORDER BY id) FROM effects WHERE name LIKE '%d.%%'", n), strings.Join(want, " "))
		})
	}
	clients.Wait()
}

// A modelPayout is one operation of testStepModel, with the bank's view of it.
type modelPayout struct {
	declined bool
	bankKeys sync.Map
}

// The faults of an attempt at a payout.
const (
	crashHere = iota
	failHere
	refuseHere // a careless handler answers 402 to a failure
	faults
)

// payOut debits, calls the bank, and settles or refunds. The header Plan puts a fault inside one step or between two.
func (s *service[Tx]) payOut(w http.ResponseWriter, r *http.Request, p *modelPayout) error {
	var place, fault int
	fmt.Sscan(r.Header.Get("Plan"), &place, &fault)
	reach := func() error {
		if place--; place != 0 {
			return nil
		} else if fault == crashHere {
			panic("crashed")
		}
		return errors.New("failed")
	}
	book := func(name string) error {
		_, err := Step(r.Context(), s.Middleware, name, func(ctx context.Context, _ Tx) (int, error) {
			id, err := s.write(ctx, r.PathValue("n")+"."+name)
			return id, errors.Join(err, reach())
		})
		return err
	}
	var accepted bool
	send := func() (err error) {
		accepted, err = Call(r.Context(), s.Middleware, "send", func(_ context.Context, key string) (bool, error) {
			if err := reach(); err != nil {
				return false, err
			}
			p.bankKeys.Store(key, true)
			return !p.declined, reach()
		})
		return err
	}
	debit := func() error { return book("debit") }
	finish := func() error { return book(map[bool]string{true: "settle", false: "refund"}[accepted]) }
	for _, step := range []func() error{debit, send, finish} {
		if err := step(); err != nil && fault != refuseHere {
			return err
		} else if err != nil {
			accepted = false
		}
		if err := reach(); err != nil {
			return err
		}
	}
	w.WriteHeader(map[bool]int{true: 201, false: 402}[accepted])
	return nil
}

// testStepModel gives payouts each fault at each place, and then random ones on two processes at once.
// After every round, money is conserved or the operation is listed as unfinished.
func testStepModel[Tx any](f *fixture[Tx]) {
	const places, rounds = 7, 3
	payouts := make([]modelPayout, 2*places*faults)
	services := []*service[Tx]{f.service(Options{}), f.service(Options{})}
	for _, s := range services {
		s.named("/{n}", "payout", func(w http.ResponseWriter, r *http.Request) error {
			n, _ := strconv.Atoi(r.PathValue("n"))
			return s.payOut(w, r, &payouts[n])
		})
	}
	db, random := f.open(f, f.url, 1), rand.New(rand.NewPCG(1, 2))
	randomPlan := func() string { return fmt.Sprint(random.IntN(places), random.IntN(faults)) }
	for n := range payouts {
		p, key := &payouts[n], NewKey()
		p.declined = n%2 == 0
		for round, plans := range [rounds][]string{{fmt.Sprint(1+n/2%places, n/2/places)}, {randomPlan(), randomPlan()}, {""}} {
			var copies sync.WaitGroup
			for i, plan := range plans {
				r := request(fmt.Sprint("/", n), key, "")
				r.Header.Set("Plan", plan)
				copies.Go(func() { services[i].do(r) })
			}
			copies.Wait()

			stuck, err := Stuck(f.Context(), db)
			must(f, err)
			if round < rounds-1 && slices.ContainsFunc(stuck, func(o StuckOperation) bool { return o.Key == key }) {
				continue
			}
			transfers := 0
			for range p.bankKeys.Range {
				transfers++
			}
			status := f.value("SELECT response_code FROM idempotency_keys WHERE idem_key = '" + key + "'")
			books := f.value(fmt.Sprintf("SELECT string_agg(split_part(name, '.', 2), ' ' ORDER BY id) FROM effects WHERE name LIKE '%d.%%'", n))
			untouched := transfers == 0 && books == "" && status != "201"
			finished := transfers == 1 && status+" "+books == map[bool]string{true: "402 debit refund", false: "201 debit settle"}[p.declined]
			if !untouched && !finished {
				f.Errorf("payout %d after the plans %q: status %q, books %q, %d transfers", n, plans, status, books, transfers)
			}
		}
	}
}
