package idempotency

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
)

// A scenario is one operation. Each attempt is a list of actions, whose errors the handler ignores.
type scenario struct {
	attempts []string
	reply    string // to the last attempt
	effects  string
	logged   string
}

// act runs an action such as "step:debit", or "step:debit:fail" with a further action inside the step.
func (s *service[Tx]) act(ctx context.Context, w http.ResponseWriter, action string) error {
	verb, rest, _ := strings.Cut(action, ":")
	name, inner, _ := strings.Cut(rest, ":")
	switch verb {
	case "":
	case "fail":
		return errors.New("timeout")
	case "step":
		Step(ctx, s.Middleware, name, func(ctx context.Context, _ Tx) (any, error) {
			s.write(ctx, name)
			return nil, s.act(ctx, w, inner)
		})
	case "call":
		Call(ctx, s.Middleware, name, func(ctx context.Context, _ string) (any, error) { return nil, s.act(ctx, w, inner) })
	case "hidden":
		Call(ctx, s.Middleware, name, func(context.Context, string) (hidden, error) { panic("the call has run") })
	case "accepted":
		Call(ctx, s.Middleware, name, func(context.Context, string) (r struct{ Accepted bool }, _ error) { return r, nil })
	case "declined": // the next release's name for the result
		Call(ctx, s.Middleware, name, func(context.Context, string) (r struct{ Declined bool }, _ error) { return r, nil })
	case "totalled": // the next release's further field
		Call(ctx, s.Middleware, name, func(context.Context, string) (r struct{ Accepted, Paid bool }, _ error) { return r, nil })
	case "version": // version:OLDEST:LATEST; each version has a step of its own name
		oldest, _ := strconv.Atoi(name)
		latest, _ := strconv.Atoi(inner)
		version, _ := s.Version(ctx, oldest, latest)
		s.act(ctx, w, "step:v"+strconv.Itoa(version))
	case "only-version":
		s.Version(ctx, 1, 2)
	case "parallel":
		var calls sync.WaitGroup
		returned := make(chan bool, 2)
		for _, name := range []string{"a", "b"} {
			calls.Go(func() {
				Call(ctx, s.Middleware, name, func(context.Context, string) (bool, error) { return <-returned, nil })
				returned <- true
			})
		}
		calls.Wait()
	case "abort":
		tx, _ := s.Tx(ctx)
		s.db.In(tx).Exec(ctx, "SELECT 1/0")
	case "write":
		s.write(ctx, name)
	case "point":
		s.Checkpoint(ctx, name, 1)
	case "ask":
		s.RecoveryPoint(ctx, nil)
	case "decode":
		s.RecoveryPoint(ctx, new(int))
	case "keep":
		KeepWrites(ctx)
	case "read":
		tx, _ := s.Tx(ctx)
		s.db.In(tx).Exec(ctx, "SELECT FROM effects FOR UPDATE; UPDATE effects SET name = '' WHERE false")
	case "commit":
		tx, _ := s.Tx(ctx)
		s.db.In(tx).Commit(ctx)
	case "rollback":
		tx, _ := s.Tx(ctx)
		s.db.In(tx).Rollback(ctx)
	case "as-released":
		s.db.Pool().Exec(ctx, "UPDATE idempotency_keys SET response_headers = NULL")
	default:
		status, _ := strconv.Atoi(verb)
		w.WriteHeader(status)
	}
	return nil
}

func (f *fixture[Tx]) play(scenarios []scenario) {
	s := f.service(Options{})
	s.named("/", "pay", func(w http.ResponseWriter, r *http.Request) error {
		for action := range strings.FieldsSeq(r.Header.Get("Actions")) {
			s.act(r.Context(), w, action)
		}
		return nil
	})
	for _, c := range scenarios {
		f.exec("DELETE FROM effects")
		s.logs.text.Reset()
		key, before := NewKey(), s.counts.dropped.Total()
		var last reply
		for _, actions := range c.attempts {
			r := request("/", key, "")
			r.Header.Set("Actions", actions)
			last = s.do(r)
		}
		effects := f.value("SELECT string_agg(name, ' ' ORDER BY id) FROM effects")
		counted := s.counts.dropped.Total() > before
		if last.String() != c.reply || effects != c.effects || !s.logs.contains(c.logged) || counted != (c.logged == "dropped writes") {
			f.Errorf("%+v: got %s with the effects %q, counted: %v\n%s", c, last, effects, counted, &s.logs.text)
		}
	}
}

func testSteps[Tx any](f *fixture[Tx]) {
	const failed = "500 internal_error"
	f.play([]scenario{
		{[]string{"step:debit call:send step:refund 402", ""}, "402 replayed", "debit refund", ""},
		{[]string{"step:debit call:send", "step:debit call:send:fail write:paid 201"}, "201", "debit paid", ""},
		{[]string{"step:debit:fail keep 422", ""}, "422 replayed", "", ""},
		{[]string{"step:debit:fail call:send step:paid 201"}, failed, "", "after the failure"},
		{[]string{"call:send:fail 402"}, unknown, "", "timeout"},
		{[]string{"step:debit call:send:fail step:refund 402"}, unknown, "debit", "timeout"},
		{[]string{"step:debit call:send:fail", "step:debit step:refund 402"}, unknown, "debit", "order of steps"},
		{[]string{"step:debit call:send step:refund:fail 402"}, unknown, "debit", "after the failure"},
		{[]string{"step:debit write:refund 402"}, unknown, "debit", "make them a step"},
		{[]string{"step:debit read 402"}, "402", "debit", ""},
		{[]string{"step:debit", "422"}, unknown, "debit", "without reaching"},
		{[]string{"step:debit", "step:renamed 201"}, unknown, "debit", "order of steps"},
		{[]string{"step:debit accepted:send", "step:debit declined:send step:paid 201"}, unknown, "debit", "keep the fields"},
		{[]string{"step:debit accepted:send", "step:debit totalled:send step:paid 201"}, unknown, "debit", "before the field Paid was added"},
		{[]string{"version:1:1", "version:1:2 step:paid 201"}, "201", "v1 paid", ""},
		{[]string{"step:v1", "version:1:2 step:paid 201"}, "201", "v1 paid", ""},
		{[]string{"write:v1 point:v1", "version:1:2 step:paid 201"}, "201", "v1 paid", ""},
		{[]string{"version:1:2", "version:1:3 call:send:fail", "version:2:3 call:send 201"}, "201", "v2", ""},
		{[]string{"version:1:2", "version:1:1 step:paid 201"}, unknown, "v2", "began with version 2"},
		{[]string{"version:1:2", "step:v2 step:paid 201"}, unknown, "v2", "does not call Version"},
		{[]string{"step:v2", "version:2:2 step:paid 201"}, unknown, "v2", "began with version 1"},
		{[]string{"step:debit version:1:2 201"}, unknown, "debit", "before the first step"},
		{[]string{"version:0:1 201"}, failed, "", "oldest <= latest"},
		{[]string{"only-version step:debit:fail 422"}, "422", "", ""},
		{[]string{"only-version write:a point:a 201"}, failed, "", "does not store the version"},
		{[]string{"step:debit 404"}, unknown, "debit", "402, 409 or 422"},
		{[]string{"step:debit step:debit 201"}, unknown, "debit", "two steps"},
		{[]string{"write:fee step:debit 201"}, failed, "", "move it into a step"},
		{[]string{"step:debit:call:send 201"}, failed, "", "inside step"},
		{[]string{"step:debit hidden:send step:refund 402"}, unknown, "debit", "hidden.accepted; export"},
		{[]string{"step:debit parallel 201"}, unknown, "debit", "one after the other"},
		{[]string{"step:debit step:reserve:abort 409"}, unknown, "debit", "savepoint"},
		{[]string{"call:send:write:paid 201"}, unknown, "", "inside call"},
		{[]string{"step:debit point:a 201"}, unknown, "debit", "only Step and Call"},
		{[]string{"write:debit point:debit", "step:debit step:paid 201"}, "201", "debit paid", ""},
		{[]string{"point:send", "call:send 201"}, unknown, "", "order of steps"},
		{[]string{"step:a step:b:commit 201", "step:a step:b 201"}, busy, "a b", ownCommit},
	})
}

func testGuards[Tx any](f *fixture[Tx]) {
	const twoPoints = "write:a point:a write:b point:b"
	f.play([]scenario{
		{[]string{"write:a point:a", "write:a point:a 201"}, unknown, "a", "would repeat"},
		{[]string{twoPoints, "ask write:a point:a 201"}, unknown, "a b", "would repeat"},
		{[]string{twoPoints, "point:a", "write:b point:b 201"}, unknown, "a b", "would repeat"},
		{[]string{twoPoints + " as-released", twoPoints}, unknown, "a b", "would repeat"},
		{[]string{twoPoints + " as-released", "ask write:c point:c 201"}, "201", "a b c", ""},
		{[]string{"write:a point:a", "read point:a write:b point:b write:c point:b 201"}, "201", "a b c", ""},
		{[]string{"write:a point:item", "decode write:b point:item 201"}, "201", "a b", ""},
		{[]string{"write:debit point:a write:refund 402", ""}, "402 replayed", "debit", "dropped writes"},
		{[]string{"write:debit point:a write:refund keep 402"}, "402", "debit refund", ""},
		{[]string{"write:debit point:a read 402"}, "402", "debit", ""},
		{[]string{"write:debit 402"}, "402", "", ""},
		{[]string{"write:a commit 201", ""}, "201 replayed", "a", ownCommit},
		{[]string{"write:a rollback 422"}, "422", "", ""},
		{[]string{"point:a write:b rollback", "write:b 201"}, "201", "b", ""},
		{[]string{"write:a commit 422"}, unknown, "a", ownCommit},
	})
	stuck, err := Stuck(f.Context(), f.open(f, f.url, 1))
	must(f, err)
	if last := stuck[len(stuck)-1]; !strings.HasPrefix(last.LastError, ownCommit) {
		f.Errorf("the list does not name the handler's commit: %+v", last)
	}
}
