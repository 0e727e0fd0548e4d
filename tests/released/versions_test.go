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

// An oldQuote is the result of a step as the release stored it, without the zero values.
type oldQuote struct {
	Cents int
	Fee   int `json:"fee,omitempty"`
	Lines []quoteLine
}

// A newQuote is that result after a deploy. Only the added field may take its default.
type newQuote struct {
	Cents    int
	Fee      int `json:"fee,omitempty" idempotency:"default=7"`
	Lines    []quoteLine
	Currency string `idempotency:"default=EUR"`
}

type quoteLine struct {
	Discount int `json:",omitzero" idempotency:"default=9"`
}

// An insurer is a service whose handler has versions, and runs under [http.StripPrefix].
type insurer struct{ *service }

// newInsurer starts a deployment whose handler has the versions from 1 to latest. A faulty
// handler stops after the first step.
func newInsurer[Quote any](t *testing.T, url string, faulty bool, latest int, quote Quote) insurer {
	s := insurer{service: newService(t, url, faulty)}
	insure := func(w http.ResponseWriter, r *http.Request) error {
		version, err := s.keys.Version(r.Context(), 1, latest)
		if err != nil {
			return err
		}
		step := func(name string) (Quote, error) {
			name = fmt.Sprint(name, "-", version)
			return idempotency.Step(r.Context(), s.keys, name, func(ctx context.Context, tx pgx.Tx) (Quote, error) {
				_, err := tx.Exec(ctx, `INSERT INTO policies (id, step) VALUES ($1, $2)`, r.PathValue("id"), name)
				return quote, err
			})
		}
		quoted, err := step("quote")
		if err != nil || faulty {
			return errors.Join(err, errStopped)
		}
		if _, err := step("issue"); err != nil {
			return err
		}
		fmt.Fprint(w, quoted)
		return nil
	}
	api := http.NewServeMux()
	api.Handle("POST /policies/{id}", s.keys.Handle("insure", insure))
	s.routes.Handle("/api/", http.StripPrefix("/api", api))
	return s
}

func (s insurer) order(id string) *httptest.ResponseRecorder {
	r := httptest.NewRequest("POST", "/api/policies/"+id, nil)
	r.Header.Set("Idempotency-Key", "the-policy-of-"+id)
	w := httptest.NewRecorder()
	s.routes.ServeHTTP(w, r)
	return w
}

func (s insurer) steps(id string) string {
	return s.value(`SELECT string_agg(step, ' ' ORDER BY n) FROM policies WHERE id = '` + id + `'`)
}

// wantFinished repeats a request, and checks the stored result and the steps.
func (s insurer) wantFinished(id, steps string) {
	s.want(id+": the stored result", s.order(id).Body, "{450 0 [{0} {3}] EUR}")
	s.want(id+": the steps", s.steps(id), steps)
}

// The release began operations with the versions 1, 2 and 4. Today's handler has the versions 1 to 3.
func TestLibraryFinishesVersionedSteps(t *testing.T) {
	eachRelease(t, "versions.txtar", func(t *testing.T, file string) {
		dir := t.TempDir()
		check(t, unpack(file, dir))
		s := newInsurer(t, loadDump(t, filepath.Join(dir, "versions.sql")), false, 3, newQuote{})
		s.wantFinished("client-1", "quote-1 issue-1")
		s.wantFinished("client-2", "quote-2 issue-2")
		s.want("the status of a later version", s.order("client-4").Code, "503")

		const unfinished = `SELECT count(*) FROM idempotency_keys WHERE status = 'in_progress'`
		s.want("the operations left to the resolver", s.value(unfinished), "4")
		s.runUntil(s.keys.Run, func() bool { return s.value(unfinished) == "2" })
		s.wantFinished("resolver-1", "quote-1 issue-1")
		s.wantFinished("resolver-2", "quote-2 issue-2")
		s.want("the steps of a later version", s.steps("client-4")+" "+s.steps("resolver-4"), "quote-4 quote-4")
	})
}
