package library

import (
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

func TestSQLIsWhatTheDatabaseLacks(t *testing.T) {
	d := Database{URL: pgtest.Shared(t).Database(t), Schema: "paved"}
	pool, err := d.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	for _, step := range []struct {
		parts      []string
		has, lacks string
	}{{[]string{"inbox"}, "inbox/0001", "outbox/"}, {nil, "outbox/0001", "inbox/"}, {nil, "", "\n"}} {
		text, err := d.SQL(t.Context(), step.parts)
		if err != nil || !strings.Contains(text, step.has) || strings.Contains(text, step.lacks) {
			t.Fatalf("%v: %v\n%s", step, err, text)
		}
		if _, err := pool.Exec(t.Context(), text); err != nil {
			t.Fatal(err)
		}
	}
}
