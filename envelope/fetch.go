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
	fullLoadPeriod = 10 * time.Minute // likewise, if it is for all subjects
)

// outageWait is how long a record that can pass without the registry waits after a failure or a time-out.
const outageWait = 100 * time.Millisecond

// replicaLag is the pause before the second request for a schema that a lagging replica may lack.
const replicaLag = 100 * time.Millisecond

// A schemaKey is what a record calls a schema: the name in a wire header, or a ref. With both,
// the name is known, but not yet for the ref's subject.
type schemaKey struct {
	name wire.Name
	ref  evctl.SchemaRef
}

func (k schemaKey) String() string {
	switch {
	case k.name.Format != wire.Bare:
		return k.name.Schema()
	case k == subjectKey(""):
		return "the other subjects"
	case k.ref.Version == allVersions:
		return quote(k.ref.Subject)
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
	case c.isJoined: // the registry only resolves ids
		return false
	case c.store.loaded.onDemand():
		return true
	}
	subjects := c.store.types().Subjects(v.initial.subjects)
	return len(subjects) == 0 || slices.Contains(subjects, key.ref.Subject)
}

// awaitFetch starts or joins the fetch of a schema. It returns nil once the source has
// answered, even if the source lacks the schema. Only mode Enforce waits.
// isNeeded says that the record fails without the schema.
func (v *Validator) awaitFetch(key schemaKey, deadline time.Time, isNeeded bool) error {
	waits := v.current.Load().options.Mode == Enforce
	for {
		f, isOwn := v.fetches.start(key, deadline, func() (bool, error) { return v.fetch(key, isNeeded) })
		if f == nil {
			return errors.New("too many recent records had an unknown schema")
		}
		if waits {
			select {
			case <-f.done:
			case <-time.After(min(time.Until(deadline), time.Until(f.deadline))):
			}
		}
		select {
		case <-f.done:
		default:
			if waits {
				v.fetches.stalled.Store(true)
			}
			return errors.New("the registry has not answered yet")
		}
		if isOwn {
			return f.err
		}
	}
}

// fetch adds the schemas of a key to the validator, and reports whether they are new.
func (v *Validator) fetch(key schemaKey, isNeeded bool) (learned bool, err error) {
	period := max(v.current.Load().options.FetchTimeout, minFetchPeriod)
	if key == subjectKey("") {
		period = max(period, fullLoadPeriod)
	}
	ctx, cancel := context.WithTimeout(context.Background(), period)
	defer cancel()
	if key.ref.Version == allVersions {
		learned, err = v.fetchSubject(ctx, key.ref.Subject)
	} else {
		learned, err = v.fetchVersions(ctx, key, isNeeded)
	}
	failedBefore := v.fetches.failing.Swap(err != nil)
	v.fetches.stalled.Store(err != nil)
	if err != nil {
		if !failedBefore {
			v.logger().Warn("evctl: cannot fetch a schema", "schema", key.String(), "error", err, "retry_after", refetchAfter)
		}
		v.observeLoad(LoadReport{Err: err})
	}
	return learned, err
}

// fetchVersions fetches one version, or the versions that have an id. It asks twice for a needed schema.
func (v *Validator) fetchVersions(ctx context.Context, key schemaKey, isNeeded bool) (learned bool, err error) {
	c := v.current.Load()
	schemas, err := c.askSource(ctx, v.initial.source, key)
	isAbsent := err == nil && len(schemas) == 0 || errors.Is(err, evctl.ErrNotFound)
	if isAbsent && isNeeded && v.fetches.allowsRepeat() {
		time.Sleep(min(replicaLag, c.options.FetchTimeout/4))
		schemas, err = c.askSource(ctx, v.initial.source, key)
	}
	if err != nil || len(schemas) == 0 {
		return false, err
	}
	var fetched loadedSchemas
	for _, schema := range schemas {
		compiled := v.current.Load().store.recompile(schema)
		compiled.fetched = true
		fetched.addSubject([]*compiledSchema{compiled})
	}
	before, after := v.update(func(s *loadedSchemas) *loadedSchemas { return s.with(key, fetched.versions) })
	v.reportProblems(&fetched, before)
	return after.size() > before.size(), nil
}

func (c *Checker) askSource(ctx context.Context, source evctl.Source, key schemaKey) ([]*evctl.Schema, error) {
	if key.name.Format != wire.Bare {
		return c.idResolver(source)(ctx, key.name)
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
	f := rules.PayloadUnchecked.At(j.start(), "the record was not checked: cannot fetch %s: %v", found.missingSchema, reason)
	f.Key = sourceFailed
	j.add(f)
	return j.result
}

// A fetchLimiter runs one fetch for each key, and limits their rate. The zero value is ready.
type fetchLimiter struct {
	failing atomic.Bool // the last fetch failed, which was logged
	stalled atomic.Bool // the last fetch failed, or a record has timed out since

	mu      sync.Mutex
	recent  map[schemaKey]*pendingFetch
	absent  map[schemaKey]bool // the source has answered without a schema
	spent   float64            // of fetchBurst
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

// start returns the running or recent fetch of a key, or starts one. At the limit it returns
// the running fetch of another key, whose end may make room, or else nil.
func (l *fetchLimiter) start(key schemaKey, deadline time.Time, fetch func() (bool, error)) (_ *pendingFetch, isOwn bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if f := l.recent[key]; f != nil && !f.expired(now) {
		return f, true
	}
	l.spent = max(0, l.spent-now.Sub(l.spentAt).Seconds()*fetchesPerSec)
	l.spentAt = now
	if l.spent+1 > fetchBurst {
		return l.anyRunning(), false
	}
	l.spent++

	if l.recent == nil {
		l.recent = map[schemaKey]*pendingFetch{}
	}
	maps.DeleteFunc(l.recent, func(_ schemaKey, f *pendingFetch) bool { return f.expired(now) })
	f := &pendingFetch{deadline: deadline, done: make(chan struct{})}
	l.recent[key] = f
	go func() {
		learned, err := fetch()
		l.finish(key, f, learned, err)
	}()
	return f, true
}

// allowsRepeat counts a second request of a running fetch, unless the limit is reached.
func (l *fetchLimiter) allowsRepeat() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.spent+1 > fetchBurst {
		return false
	}
	l.spent++
	return true
}

func (l *fetchLimiter) anyRunning() *pendingFetch {
	for _, f := range l.recent {
		if f.expires.IsZero() {
			return f
		}
	}
	return nil
}

// foundNothing reports whether the source's last answer for a key had no new schema.
func (l *fetchLimiter) foundNothing(key schemaKey) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.absent[key]
}

func (l *fetchLimiter) finish(key schemaKey, f *pendingFetch, learned bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if learned {
		l.spent--
	}
	if l.absent == nil || len(l.absent) >= maxAbsent {
		l.absent = map[schemaKey]bool{}
	}
	if err == nil {
		l.absent[key] = !learned
	}
	f.err, f.expires = err, time.Now().Add(refetchAfter)
	close(f.done)
}
