package released

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/pavedroad/idempotency"
)

// pickups lists where the release's operations stopped, and how each must end. The release
// ran the old steps, and today's library runs the new steps.
var pickups = []struct{ stop, status, steps string }{
	{"reserved", "201", "old:reserve new:book new:confirm"},
	{"calling", "201", "old:reserve old:book new:book new:confirm"},
	{"declined", "402", "old:reserve old:book new:cancel"},
	{"confirmed", "201", "old:reserve old:book old:confirm"},
}

var errStopped = errors.New("the service stopped")

// A courier is a service that books a pickup in named steps.
type courier struct{ *service }

// A slot is the stored result of the first step.
type slot struct {
	Number int64
	Depot  string
}

func newCourier(t *testing.T, url string, faulty bool) courier {
	s := courier{newService(t, url, faulty)}
	s.routes.Handle("POST /pickups/{stop}/{finisher}", s.keys.Handle("pickup", s.pickup))
	return s
}

func (s courier) pickup(w http.ResponseWriter, r *http.Request) error {
	const insert = `INSERT INTO pickups (id, step, vendor_key) VALUES ($1, $2, $3)`
	ctx, id := r.Context(), r.URL.Path
	age, stop := "new:", ""
	if s.faulty {
		age, stop = "old:", r.PathValue("stop")
	}

	reserved, err := idempotency.Step(ctx, s.keys, "reserve", func(ctx context.Context, tx pgx.Tx) (slot, error) {
		_, err := tx.Exec(ctx, insert, id, age+"reserve", nil)
		return slot{Number: 1<<60 + 1, Depot: "Malmö"}, err // no float64 holds the number
	})
	if err != nil || stop == "reserved" {
		return errors.Join(err, errStopped)
	}

	booked, err := idempotency.Call(ctx, s.keys, "book", func(ctx context.Context, key string) (bool, error) {
		_, err := s.pool.Exec(ctx, insert, id, age+"book", key)
		if stop == "calling" {
			return false, errStopped
		}
		return stop != "declined", err
	})
	if err != nil || stop == "declined" {
		return errors.Join(err, errStopped)
	}

	last, status := "confirm", http.StatusCreated
	if !booked {
		last, status = "cancel", http.StatusPaymentRequired
	}
	_, err = idempotency.Step(ctx, s.keys, last, func(ctx context.Context, tx pgx.Tx) (any, error) {
		_, err := tx.Exec(ctx, insert, id, age+last, nil)
		return nil, err
	})
	if err != nil || stop == "confirmed" {
		return errors.Join(err, errStopped)
	}
	w.WriteHeader(status)
	fmt.Fprint(w, reserved)
	return nil
}

func pickupPath(stop, finisher string) string { return "/pickups/" + stop + "/" + finisher }

func (s courier) order(stop, finisher string) *httptest.ResponseRecorder {
	r := httptest.NewRequest("POST", pickupPath(stop, finisher), nil)
	r.Header.Set("Idempotency-Key", "pickup-"+stop+"-"+finisher)
	w := httptest.NewRecorder()
	s.routes.ServeHTTP(w, r)
	return w
}

// wantFinished repeats each request of a finisher, and checks the answer and the steps.
func (s courier) wantFinished(finisher string) {
	for _, p := range pickups {
		id := pickupPath(p.stop, finisher)
		w := s.order(p.stop, finisher)
		rows := ` FROM pickups WHERE id = '` + id + `'`
		s.want(id+": the status", w.Code, p.status)
		s.want(id+": the stored result", w.Body, "{1152921504606846977 Malmö}")
		s.want(id+": the steps", s.value(`SELECT string_agg(step, ' ' ORDER BY n)`+rows), p.steps)
		s.want(id+": the vendor's keys", s.value(`SELECT count(DISTINCT vendor_key)`+rows), "1")
	}
}

func TestLibraryFinishesNamedSteps(t *testing.T) {
	eachRelease(t, "steps.txtar", func(t *testing.T, file string) {
		dir := t.TempDir()
		check(t, unpack(file, dir))
		url := loadDump(t, filepath.Join(dir, "steps.sql"))
		s := newCourier(t, url, false)
		s.wantFinished("client")

		const unfinished = `SELECT count(*) FROM idempotency_keys WHERE status = 'in_progress'`
		s.want("the operations left to the resolver", s.value(unfinished), "4")
		s.runUntil(s.keys.Run, func() bool { return s.value(unfinished) == "0" })
		s.wantFinished("resolver")
	})
}
