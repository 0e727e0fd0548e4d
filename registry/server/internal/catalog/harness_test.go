package catalog

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/registry/server/internal/store"
)

func TestSQLite(t *testing.T) { runSuite(t, testing.TB.TempDir) }

func TestPostgreSQL(t *testing.T) {
	server := pgtest.New(t)
	database := must(url.Parse(server.Database(t)))
	db := must(sql.Open("pgx", database.String()))
	defer db.Close()
	runSuite(t, func(testing.TB) string { // a schema is much cheaper than a database
		schema, query := "s"+strings.ToLower(rand.Text()), database.Query()
		must(db.Exec("CREATE SCHEMA " + schema))
		query.Set("search_path", schema)
		database.RawQuery = query.Encode()
		return database.String()
	})
	t.Run("lost commit", func(t *testing.T) { testLostCommit(t, server) })
	t.Run("lost database", func(t *testing.T) { testLostDatabase(t, server) })
}

func runSuite(t *testing.T, fresh func(testing.TB) string) {
	for name, test := range map[string]func(*testing.T, string){
		"register": testRegister, "bad input": testBadInput, "deletes": testDeletes, "references": testReferences,
		"configs": testConfigs, "metadata": testMetadata, "import": testImport, "contexts": testContexts,
		"message indexes": testMessageIndexes, "structure": testStructure, "only new is validated": testOnlyNewIsValidated,
		"one winner": testOneWinner, "changed basis": testChangedBasis, "verdicts": testVerdicts, "backup of format 1": testBackupOfFormat1,
	} {
		t.Run(name, func(t *testing.T) { test(t, fresh(t)) })
	}
}

// A node is a catalog whose methods fail the test.
type node struct {
	*Catalog
	t   *testing.T
	ctx context.Context
}

func start(t *testing.T, location string, o Options) node {
	t.Helper()
	if o.Decider == nil {
		o.Decider = compat.New()
	}
	s := must(store.Open(t.Context(), location))
	n := node{must(Open(t.Context(), s, o)), t, t.Context()}
	t.Cleanup(n.shutDown)
	return n
}

func (n node) shutDown() {
	n.Close()
	n.store.Close()
}

// peer returns a second node on a shared store, else the node itself.
func (n node) peer(location string) node {
	if !n.store.Shared() {
		return n
	}
	return start(n.t, location, n.options)
}

func (n node) restart(location string) node {
	n.shutDown()
	return start(n.t, location, n.options)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// outcome returns an error's code, or else the value as text; a version is subject@version#id.
func outcome(value any, err error) string {
	if e, ok := errors.AsType[*Error](err); ok {
		return fmt.Sprint(e.Code)
	}
	switch v := value.(type) {
	case Entry:
		return fmt.Sprintf("%s@%d#%d", v.Subject, v.Version, v.ID)
	case []Entry:
		parts := make([]string, len(v))
		for i, e := range v {
			parts[i] = outcome(e, nil)
		}
		return strings.Join(parts, " ")
	case Config, ConfigUpdate, *Metadata:
		return string(marshal(v))
	case Verdict:
		return fmt.Sprint(v.Compatible)
	}
	return fmt.Sprint(value)
}

func (n node) want(want string) func(any, error) {
	return func(value any, err error) {
		n.t.Helper()
		if got := outcome(value, err); got != want {
			n.t.Errorf("got %s, want %s (%v)", got, want, err)
		}
	}
}

func (n node) configure(scope, key, value string) {
	must(n.SetConfig(n.ctx, scope, ConfigUpdate{key: []byte(value)}))
}

// avro returns a record with one required field of a type, and optional fields.
func avro(typ string, optional ...string) Request {
	fields := fmt.Sprintf(`{"name":"f","type":%q}`, typ)
	for _, name := range optional {
		fields += fmt.Sprintf(`, {"name":%q,"type":"int","default":0}`, name)
	}
	return Request{Content: Content{Text: `{"type":"record","name":"R","fields":[` + fields + `]}`}}
}

func enum() Request {
	return Request{Content: Content{Text: `{"type":"enum","name":"E","symbols":["A"]}`}}
}

func referring(subject string, version int) Request {
	r := avro("E")
	r.References = []Reference{{"E", subject, version}}
	return r
}

func imported(r Request, id, version int) Request {
	r.ID, r.Version = id, version
	return r
}

type deciderFunc func(context.Context, evctl.Change) (evctl.Judgement, error)

func (f deciderFunc) Decide(ctx context.Context, c evctl.Change) (evctl.Judgement, error) {
	return f(ctx, c)
}
