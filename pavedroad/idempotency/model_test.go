package idempotency

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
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
