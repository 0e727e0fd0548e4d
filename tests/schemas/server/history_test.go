package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var (
	errLost    = errors.New("an acknowledged write is lost")
	errReused  = errors.New("an id was given twice")
	errRevived = errors.New("an acknowledged deletion is lost")
)

// A write is an acknowledged registration of a schema with a unique label.
type write struct {
	subject     string
	version, id int
	label       string
}

// check reads the write by id and by version.
func (w write) check(n *node) error {
	if r := n.get("/schemas/ids/%d", w.id); labelOf(r.version().Schema) != w.label {
		return fmt.Errorf("%w: %+v: %v", errLost, w, r)
	}
	if r := n.get("/subjects/%s/versions/%d", w.subject, w.version); r.version().ID != w.id || labelOf(r.version().Schema) != w.label {
		return fmt.Errorf("%w: %+v: %v", errLost, w, r)
	}
	return nil
}

// A history is what the servers acknowledged.
type history struct {
	mu      sync.Mutex
	writes  []write
	deleted map[string]bool // by subject; false if the outcome is unknown

	subjects atomic.Int64
}

func (h *history) add(w write) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.writes = append(h.writes, w)
}

func (h *history) acknowledged() []write {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clip(h.writes)
}

// register registers the given version of a subject, and notes an acknowledgement.
func (h *history) register(n *node, subject string, number int) response {
	label := fmt.Sprint(subject, " v", number)
	r := n.register(subject, avro(label))
	if r.ok() {
		h.add(write{subject, number, r.version().ID, label})
	}
	return r
}

func (h *history) purge(n *node, subject string) response {
	r := n.purge("/subjects/" + subject)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.deleted == nil {
		h.deleted = map[string]bool{}
	}
	h.deleted[subject] = r.ok()
	return r
}

// load writes from several clients until stop is called. A request may fail with a server error
// or without a response; any other refusal fails the test.
func (h *history) load(t testing.TB, c cluster) (stop func()) {
	var stopped atomic.Bool
	var group sync.WaitGroup
	for w := range writers {
		group.Go(func() {
			for !stopped.Load() {
				r := h.lifecycle(c, w)
				if r.status != 0 && !r.ok() && !r.serverError() {
					t.Errorf("wrong answer: %v", r)
					return
				} else if !r.ok() {
					time.Sleep(20 * time.Millisecond)
				}
			}
		})
	}
	stop = func() {
		stopped.Store(true)
		group.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// lifecycle registers two versions of a new subject, reads each on another node, and deletes
// every third subject. It ends at the first failure.
func (h *history) lifecycle(c cluster, writer int) (r response) {
	s := h.subjects.Add(1)
	subject := fmt.Sprint("load", s)
	for number := 1; number <= 2; number++ {
		if r = h.register(c.node(writer), subject, number); !r.ok() {
			return r
		}
		if r = c.node(writer+number).get("/schemas/ids/%d", r.version().ID); !r.ok() {
			return r
		}
	}
	if s%3 == 0 {
		return h.purge(c.node(writer), subject)
	}
	return r
}

// await waits for more acknowledged writes.
func (h *history) await(t testing.TB, more int) {
	t.Helper()
	want := len(h.acknowledged()) + more
	eventually(t, "writes succeed", func() bool { return t.Failed() || len(h.acknowledged()) >= want })
	if t.Failed() {
		t.FailNow()
	}
}

// check compares the history with what the nodes serve, once nothing writes.
func (h *history) check(c cluster) (problems []error) {
	labels := map[int]string{}
	claim := func(id int, label string) {
		if earlier, ok := labels[id]; ok && earlier != label {
			problems = append(problems, fmt.Errorf("%w: %d to %q and %q", errReused, id, earlier, label))
		}
		labels[id] = label
	}
	for i, w := range h.writes {
		claim(w.id, w.label)
		if deleted, attempted := h.deleted[w.subject]; deleted {
			for _, n := range c { // any node may have cached the schema
				if r := n.get("/subjects/%s/versions?deleted=true", w.subject); r.status != http.StatusNotFound {
					problems = append(problems, fmt.Errorf("%w: %v", errRevived, r))
				}
			}
		} else if !attempted {
			if err := w.check(c.node(i)); err != nil {
				problems = append(problems, err)
			}
		}
	}
	stored, err := c[0].versions() // with the writes that were committed but not acknowledged
	if err != nil {
		return append(problems, err)
	}
	for _, v := range stored {
		claim(v.ID, labelOf(v.Schema))
	}
	return problems
}

func (h *history) verify(t testing.TB, c cluster) {
	t.Helper()
	problems := h.check(c)
	for _, err := range problems[:min(len(problems), 10)] {
		t.Error(err)
	}
	t.Logf("%d acknowledged writes, %d deletions, %d problems", len(h.writes), len(h.deleted), len(problems))
}

// versions lists every version, also the softly deleted ones.
func (n *node) versions() (all []version, err error) {
	for {
		var page []version
		r := n.get("/schemas?deleted=true&limit=1000&offset=%d", len(all))
		if err := json.Unmarshal([]byte(r.body), &page); err != nil {
			return nil, fmt.Errorf("%v: %w", r, err)
		}
		if len(page) == 0 {
			return all, nil
		}
		all = append(all, page...)
	}
}
