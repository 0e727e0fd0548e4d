package ui

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/registry/server/internal/catalog"
	"github.com/evctl/evctl/registry/server/internal/store"
)

func TestSearchAnswersWhileTheBudgetIsUsedUp(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := store.Open(t.Context(), t.TempDir())
	check(err)
	defer s.Close()
	c, err := catalog.Open(t.Context(), s, catalog.Options{Decider: compat.New()})
	check(err)
	defer c.Close()
	text := `{"type":"record","name":"R","fields":[{"name":"order","type":"int"}],"doc":"` + strings.Repeat("x", 100<<10) + `"}`
	_, err = c.Register(t.Context(), "orders", catalog.Request{Content: catalog.Content{Text: text}})
	check(err)
	search := func(want string) {
		t.Helper()
		w := httptest.NewRecorder()
		New(c, Options{MaxBody: 1 << 20}).ServeHTTP(w, httptest.NewRequest("GET", "/ui/?q=order", nil))
		if page := w.Body.String(); w.Code != http.StatusOK || !strings.Contains(page, "subject=orders") || !strings.Contains(page, want) {
			t.Errorf("want the subject and %q, got %d:\n%s", want, w.Code, page)
		}
	}
	busy := &catalog.Visit{Context: t.Context()}
	check(c.Reserve(busy, 1<<30))
	search("no time to search the fields of 1 version")
	busy.Close()
	search("With this field")
}
