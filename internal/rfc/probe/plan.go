package probe

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// NewPlan checks the configuration and returns what Run would send. It uses no network.
func NewPlan(config Config) (Plan, error) {
	r, err := newRunner(config)
	if err != nil {
		return Plan{}, err
	}
	return r.plan(), nil
}

func (r *runner) plan() Plan {
	var plan Plan
	for _, o := range r.targets {
		var requests []string
		for _, request := range o.requests() {
			requests = append(requests, r.secrets.text(cmp.Or(request.Method, http.MethodPost)+" "+request.URL))
		}
		if o.Topic != "" {
			requests = []string{"write to " + o.Topic}
		}
		for _, t := range r.tests {
			step := Step{Test: t.Test, Operation: o.Name}
			if _, step.NotRun = r.obstacle(t, o); step.NotRun == "" {
				setups := len(o.Setup)
				if t.ID == "P-07" {
					for _, other := range r.others(o) {
						setups = max(setups, len(other.Setup))
					}
				}
				step.Requests, step.Body, step.MaxEffects = requests, r.secrets.body(o.Body), t.requests+t.calls*setups
				if t.perValue > 0 {
					step.MaxEffects += max(o.values-1, 0) * (t.perValue + setups)
				}
			}
			plan.Budget += 2 * step.MaxEffects
			plan.Steps = append(plan.Steps, step)
		}
	}
	plan.Budget = cmp.Or(r.MaxEffects, plan.Budget)
	return plan
}

func (o *Operation) requests() (requests []Request) {
	for _, setup := range o.Setup {
		requests = append(requests, setup.Request)
	}
	return append(requests, o.Request)
}

func (w Waits) withDefaults() Waits {
	const ms = time.Millisecond
	return Waits{
		Request: cmp.Or(w.Request, DefaultTimeout), Replay: cmp.Or(w.Replay, 500*ms), Sync: cmp.Or(w.Sync, 30*ms),
		Stall: cmp.Or(w.Stall, 200*ms), InFlight: cmp.Or(w.InFlight, 2500*ms), Poll: cmp.Or(w.Poll, 100*ms),
		RetryAfter: cmp.Or(w.RetryAfter, 2*time.Second), Startup: cmp.Or(w.Startup, 30*time.Second), Grace: cmp.Or(w.Grace, 5*time.Second),
		Accepted: cmp.Or(w.Accepted, 30*time.Second), Earlier: cmp.Or(w.Earlier, DefaultKeyAge), OtherKeys: cmp.Or(w.OtherKeys, 10*time.Second),
	}
}

func newRunner(config Config) (*runner, error) {
	config.Rounds, config.Waits = cmp.Or(config.Rounds, DefaultRounds), config.Waits.withDefaults()
	if config.Getenv == nil {
		config.Getenv = os.Getenv
	}
	guard, err := newGuard(config.Allowed)
	switch {
	case err != nil:
		return nil, err
	case len(config.Operations) == 0:
		return nil, errors.New("there is no operation to probe")
	case config.Rounds < 0 || config.OtherKeys < 0 || config.MaxEffects < 0 || config.Waits.Request < 0:
		return nil, errors.New("the rounds, the budget and the timeout must be positive")
	case config.Identity.Secret != "" && config.Identity.Secret == config.OtherIdentity.Secret:
		return nil, errors.New("the second tenant has the same credential as the first")
	}
	r := &runner{
		Config: config, tests: catalog(config.Rounds, config.OtherKeys), id: uuid4()[:8], secrets: newRedactor(),
		client: client{guard: guard, tls: config.TLS, timeout: config.Waits.Request},
	}
	check := r.check
	if config.Produce != nil {
		r.tests, check = consumerCatalog(config.Rounds), r.checkConsumer
	}
	var ids []string
	for _, t := range r.tests {
		ids = append(ids, t.ID)
	}
	for _, id := range config.Only {
		if !containsFold(ids, id) {
			return nil, fmt.Errorf("there is no test %q; the tests are %s", id, strings.Join(slices.Sorted(slices.Values(ids)), ", "))
		}
	}
	for _, identity := range []Identity{config.Identity, config.OtherIdentity} {
		r.secrets.add(identity.Secret, identity.Env)
		if _, err := headerLine(cmp.Or(identity.Header, "Authorization"), identity.Prefix+identity.Secret); err != nil {
			return nil, err
		}
	}
	for _, o := range config.Operations {
		o.TTL, o.Lease = cmp.Or(o.TTL, DefaultTTL), cmp.Or(o.Lease, DefaultLease)
		t := &target{Operation: o, outcomes: map[string]Result{}}
		if err := check(t); err != nil {
			return nil, fmt.Errorf("%s: %w", r.secrets.text(cmp.Or(o.Name, "the operation")), err)
		}
		r.targets = append(r.targets, t)
	}
	r.sequence = 0
	return r, nil
}

func containsFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(item string) bool { return strings.EqualFold(item, s) })
}

func (r *runner) newScope(key string) scope {
	r.sequence++
	values := map[string]string{"ref": uuid4(), "key": key, "run": r.id, "seq": strconv.Itoa(r.sequence)}
	return scope{values: values, getenv: r.Getenv, secrets: r.secrets}
}

// check renders every template of the operation and passes every URL through the guard.
func (r *runner) check(o *target) error {
	for _, pointer := range []string{o.ID, o.Mutate, o.Counter.Pointer} {
		if pointer != "" && pointer[0] != '/' {
			return fmt.Errorf("%q is not a JSON pointer; start it with /", pointer)
		}
	}
	for _, name := range o.Volatile {
		if !strings.HasPrefix(name, "/") && !strings.HasPrefix(name, "?") {
			return fmt.Errorf("the volatile value %q is neither a JSON pointer, such as /sent_at, nor a query parameter, such as ?trace", name)
		}
	}
	switch {
	case o.TTL < 0 || o.Lease < 0:
		return errors.New("the TTL and the lease must be positive")
	case o.Counter.Query != "" && o.Counter.Get != "":
		return errors.New("count effects by GET or by SQL, not both")
	case o.Counter.Query != "" && o.Counter.SQL == nil:
		return errors.New("counting by SQL needs a database")
	}
	s := r.newScope(uuid4())
	requests := append(o.requests(), Request{URL: o.URL, Header: o.StallHeader, Body: o.BusinessError})
	if o.Counter.Get != "" {
		requests = append(requests, o.counterRequest())
	}
	for i, request := range requests {
		m, err := s.render(request)
		if err == nil {
			err = r.client.guard.check(m.url)
		}
		if err != nil {
			return err
		}
		if i < len(o.Setup) {
			for name := range o.Setup[i].Capture {
				s.values["fixture."+name] = "1234567890"
			}
		} else if i == len(o.Setup) {
			changes := o.changes(m)
			if o.values = len(changes); o.Mutate != "" && (o.values == 0 || changes[0].name != o.Mutate) {
				return fmt.Errorf("the body has no string, number or boolean to change at %s", o.Mutate)
			}
		}
	}
	_, _, err := s.query(o.Counter.Query)
	return err
}
