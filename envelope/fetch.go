package envelope

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// Records choose what is fetched, so the fetches that find nothing are limited.
const (
	fetchBurst     = 32               // at once
	fetchesPerSec  = 2                // after that
	refetchAfter   = 5 * time.Second  // for one key
	minFetchPeriod = 30 * time.Second // a fetch may run this long after its record stopped waiting
)

// A schemaKey is what a record calls a schema: the name in a wire header, or a ref. With both,
// the name is known, but not yet for the ref's subject.
type schemaKey struct {
	name wire.Name
	ref  evctl.SchemaRef
}

func (k schemaKey) String() string {
	if k.name.Format != wire.Bare {
		return k.name.Schema()
	}
	return quote(k.ref.String())
}

// mayFetch reports whether the options and the source allow a fetch of the key.
func (v *Validator) mayFetch(key schemaKey) bool {
	c := v.current.Load()
	switch {
	case c.options.FetchTimeout <= 0 || key == schemaKey{}:
		return false
	case key.name.Format != wire.Bare:
		return c.store.asksRegistry
	}
	subjects := c.store.types().Subjects(v.initial.subjects)
	return len(subjects) == 0 || slices.Contains(subjects, key.ref.Subject)
}

// awaitFetch starts or joins the fetch of a schema. It returns nil once the source has
// answered, even if the source lacks the schema. Only mode Enforce waits.
func (v *Validator) awaitFetch(key schemaKey, deadline time.Time) error {
	f := v.fetches.start(key, deadline, v.fetch)
	if f == nil {
		return errors.New("too many recent records had an unknown schema")
	}
	if v.current.Load().options.Mode == Enforce {
		select {
		case <-f.done:
		case <-time.After(min(time.Until(deadline), time.Until(f.deadline))):
		}
	}
	select {
	case <-f.done:
		return f.err
	default:
		return errors.New("the registry has not answered yet")
	}
}

// fetch adds the schemas of a key to the validator, and reports whether they are new.
func (v *Validator) fetch(key schemaKey) (learned bool, err error) {
	c := v.current.Load()
	ctx, cancel := context.WithTimeout(context.Background(), max(c.options.FetchTimeout, minFetchPeriod))
	defer cancel()
	schemas, err := askSource(ctx, v.initial.source, key)
	failedBefore := v.fetches.failing.Swap(err != nil)
	if err != nil {
		if !failedBefore {
			v.logger().Warn("evctl: cannot fetch a schema", "schema", key.String(), "error", err)
		}
		v.observeLoad(LoadReport{Err: err})
		return false, err
	}
	if len(schemas) == 0 {
		return false, nil
	}
	var fetched loadedSchemas
	for _, schema := range schemas {
		compiled := c.store.recompile(schema)
		compiled.fetched = true
		fetched.addSubject([]*compiledSchema{compiled})
	}
	before, after := v.update(func(s *loadedSchemas) *loadedSchemas { return s.with(key, fetched.versions) })
	v.reportProblems(&fetched, before)
	return after.size() > before.size(), nil
}

func askSource(ctx context.Context, source evctl.Source, key schemaKey) ([]*evctl.Schema, error) {
	if key.name.Format != wire.Bare {
		return idResolverOf(source)(ctx, key.name)
	}
	schema, err := source.Get(ctx, key.ref)
	if errors.Is(err, evctl.ErrNotFound) {
		return nil, nil
	}
	return []*evctl.Schema{schema}, err
}

// notFetched replaces the findings that blame a record for its missing schema: the record
// is unchecked, since the source may have the schema.
func (r *recordReader) notFetched(found result, reason error) result {
	j := &fullValidator{options: r.options, file: "event", result: found}
	blaming := []string{rules.SchemaKnown.ID, rules.HeaderKnown.ID, rules.HeaderAgrees.ID, rules.PayloadUnchecked.ID}
	j.findings = slices.DeleteFunc(j.findings, func(f evctl.Finding) bool {
		return found.event == nil || slices.Contains(blaming, f.Rule)
	})
	j.add(rules.PayloadUnchecked.At(j.start(), "the record was not checked: cannot fetch %s: %v", found.missingSchema, reason))
	return j.result
}

// A fetchLimiter runs one fetch for each key, and limits their rate. The zero value is ready.
type fetchLimiter struct {
	failing atomic.Bool // the last fetch failed, which was logged

	mu      sync.Mutex
	recent  map[schemaKey]*pendingFetch
	spent   float64 // of fetchBurst
	spentAt time.Time
}

type pendingFetch struct {
	deadline time.Time // no record waits longer, so an outage does not stall each record in turn
	done     chan struct{}
	err      error     // set before done is closed
	expires  time.Time // zero while the fetch runs
}

func (f *pendingFetch) expired(now time.Time) bool {
	return !f.expires.IsZero() && now.After(f.expires)
}

// start returns the running or recent fetch of a key, or starts one. It returns nil at the limit.
func (l *fetchLimiter) start(key schemaKey, deadline time.Time, fetch func(schemaKey) (bool, error)) *pendingFetch {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if f := l.recent[key]; f != nil && !f.expired(now) {
		return f
	}
	l.spent = max(0, l.spent-now.Sub(l.spentAt).Seconds()*fetchesPerSec)
	l.spentAt = now
	if l.spent+1 > fetchBurst {
		return nil
	}
	l.spent++

	if l.recent == nil {
		l.recent = map[schemaKey]*pendingFetch{}
	}
	maps.DeleteFunc(l.recent, func(_ schemaKey, f *pendingFetch) bool { return f.expired(now) })
	f := &pendingFetch{deadline: deadline, done: make(chan struct{})}
	l.recent[key] = f
	go func() {
		learned, err := fetch(key)
		l.finish(f, learned, err)
	}()
	return f
}

func (l *fetchLimiter) finish(f *pendingFetch, learned bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if learned {
		l.spent--
	}
	f.err, f.expires = err, time.Now().Add(refetchAfter)
	close(f.done)
}
