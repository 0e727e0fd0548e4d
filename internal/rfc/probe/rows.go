package probe

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Row is one version of a row of the service's database.
type Row struct {
	Table  string // as it was asked for
	Commit string // equal for rows of one transaction; unequal values prove nothing, because a savepoint has its own
	Text   string // all columns; never printed

	ours  bool // it names the operation under test
	holds answerParts
}

// answerParts are the parts of the operation's response that a row holds. The status stands in for a missing id.
type answerParts struct{ id, status bool }

// wholeValue matches a value in the text of a row, but not as part of a longer name or number.
func wholeValue(v string) *regexp.Regexp {
	return regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(v) + `($|[^\w.-])`)
}

// partsIn returns a function that finds the parts of a response in the text of a row. Of a Location, the last segment is enough.
func partsIn(status int, ids string) func(text string) answerParts {
	code, wanted := wholeValue(strconv.Itoa(status)), []*regexp.Regexp{}
	for id := range strings.FieldsSeq(ids) {
		wanted = append(wanted, wholeValue(path.Base(id)))
	}
	if len(wanted) == 0 {
		wanted = append(wanted, code)
	}
	return func(text string) answerParts {
		return answerParts{slices.ContainsFunc(wanted, func(id *regexp.Regexp) bool { return id.MatchString(text) }), code.MatchString(text)}
	}
}

// A Watch reads the rows that were written since it began.
type Watch interface {
	Rows(context.Context) ([]Row, error) // of one snapshot
	Close(context.Context)
}

// A history is the successive states of some tables, each from one snapshot.
type history [][]Row

// minMarker keeps an id such as 17 from matching unrelated rows.
const minMarker = 8

// observe runs one logical operation, and reads the tables as fast as it can, until the operation
// has ended and has had the time for a later transaction.
func (t *trial) observe(tables []string) history {
	if t.decided() {
		return nil
	}
	watch, err := t.Watch(t.ctx, tables)
	if err != nil {
		t.inconclusive("cannot read the database: %s", err)
		return nil
	}
	defer watch.Close(t.ctx)
	var h history
	read := func() {
		ctx, cancel := context.WithTimeout(t.ctx, t.Waits.Request)
		defer cancel()
		if rows, err := watch.Rows(ctx); err != nil {
			t.inconclusive("cannot read the database: %s", err)
		} else if len(h) == 0 || !slices.Equal(rows, h[len(h)-1]) {
			h = append(h, rows)
		}
	}
	c := t.prepare()
	read()
	markers := []string{c.key, c.scope.values["ref"]}
	for name, value := range c.scope.values {
		if strings.HasPrefix(name, "fixture.") && len(value) >= minMarker {
			markers = append(markers, value)
		}
	}
	during := func(done <-chan struct{}) {
		for {
			select {
			case <-done:
				return
			default:
				read()
			}
		}
	}
	parts := func(string) answerParts { return answerParts{} }
	if t.target.Topic != "" {
		done, finish := t.startDelivery(c)
		during(done)
		finish()
	} else {
		e, done := t.start(c.request())
		during(done)
		if t.screen(e); !e.ok() {
			t.inconclusive("a valid request with a new key got %s", e)
		} else if id := e.id(t.target.ID); t.target.distinct && len(id) >= minMarker {
			markers = append(markers, id)
		}
		parts = partsIn(e.status, e.id(t.target.ID))
	}
	isOurs := func(r Row) bool {
		return slices.ContainsFunc(markers, func(marker string) bool { return strings.Contains(r.Text, marker) })
	}
	written := func(table string) bool { return slices.ContainsFunc(fresh(h[0], h[len(h)-1], table), isOurs) }
	until := func(patience time.Duration, done func() bool) {
		for end := time.Now().Add(patience); !t.decided() && time.Now().Before(end); {
			if read(); !t.decided() && done() {
				return
			}
		}
	}
	if t.target.accepts {
		until(t.Waits.Accepted, func() bool { return slices.ContainsFunc(t.target.Tables, written) })
	}
	until(3*t.Waits.Poll, func() bool { return false })
	for _, state := range h {
		for i := range state {
			if row := &state[i]; isOurs(*row) {
				row.ours, row.holds = true, parts(row.Text)
			}
		}
	}
	if !h.writes(t.target.Tables...) {
		t.inconclusive(unnamedRows, strings.Join(t.target.Tables, ", "))
	}
	return h
}

func ours(rows []Row) []Row { return slices.DeleteFunc(rows, func(r Row) bool { return !r.ours }) }

// fresh returns the rows of some tables that an earlier state lacks.
func fresh(before, after []Row, tables ...string) []Row {
	return slices.DeleteFunc(slices.Clone(after), func(r Row) bool { return !slices.Contains(tables, r.Table) || slices.Contains(before, r) })
}

// step returns the rows of the operation that the state with an index adds to the one before.
func (h history) step(i int, tables ...string) []Row { return ours(fresh(h[i-1], h[i], tables...)) }

// writes reports whether the operation wrote one of the tables.
func (h history) writes(tables ...string) bool {
	return slices.ContainsFunc(h, func(state []Row) bool { return len(ours(fresh(h[0], state, tables...))) > 0 })
}

// steps returns the indexes of the states in which the operation wrote one of the tables.
func (h history) steps(tables ...string) (indexes []int) {
	for i := 1; i < len(h); i++ {
		if len(h.step(i, tables...)) > 0 {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// committedWith says whether a row that is new in a state has the transaction of the new rows of other tables.
// Only a snapshot that shows the one write without the other is a failure: a savepoint or a later
// update also makes transactions look different.
func (h history) committedWith(i int, row Row, tables ...string) Outcome {
	switch others := h.step(i, tables...); {
	case len(others) > 0 && !slices.ContainsFunc(others, func(other Row) bool { return other.Commit != row.Commit }):
		return Pass
	case len(fresh(h[i-1], h[i], tables...)) == 0 && h.writes(tables...):
		return Fail
	}
	return Inconclusive
}
