package probe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/openapi"
	engine "github.com/evctl/evctl/internal/rfc/probe"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
	"github.com/evctl/evctl/internal/text/password"
)

// fetchAPI reads a document that the contract names by a URL. It asks the probed service for the URL's
// path, whatever the URL's host, so that the document is that of the service under test.
func (j *Job) fetchAPI(ctx context.Context, c contract, written service.Spec) error {
	address := c.Spec.OpenAPI
	if !strings.HasPrefix(address, "http://") && !strings.HasPrefix(address, "https://") {
		return nil
	}
	at := c.Position("spec", "openapi")
	switch {
	case j.request.PlanOnly && c.API.State != service.Present && !slices.ContainsFunc(c.Operations(), func(o openapi.Operation) bool { return o.Method != "" }):
		return fmt.Errorf("%s: --dry-run sends nothing, so it cannot read the document; name a saved copy, or plan after the first run", at)
	case j.request.PlanOnly:
		return nil
	}
	u, err := url.Parse(address)
	if err != nil || password.Misread(address) {
		return fmt.Errorf("%s: the URL is not valid", at)
	}
	origin, _ := splitURL(c.base)
	text, err := engine.Fetch(ctx, j.config, origin+u.RequestURI())
	if err != nil {
		return fmt.Errorf("%s: cannot read %s from the service: %w", at, u.Path, err)
	}
	doc, err := openapi.Parse(u.Path, text)
	if err != nil {
		return fmt.Errorf("%s: the service's document cannot be read: %w", at, err)
	}
	c.Spec.Operations, c.Spec.Probe.Cases = openapi.Spread(doc, written.Operations), openapi.Spread(doc, written.Probe.Cases)
	var names []string
	for i, o := range doc.Operations {
		names, doc.Operations[i].Position = append(names, o.Name()), at
	}
	for _, name := range slices.Sorted(maps.Keys(c.Spec.Operations)) {
		if !slices.Contains(names, name) || openapi.SharedHint(doc, name) != "" {
			return fmt.Errorf("%s: %s has no operation %q%s", c.Position("spec", "operations", name), u.Path, name, openapi.SharedHint(doc, name))
		}
	}
	c.API = service.Input[*openapi.Document]{Value: doc, State: service.Present}
	c.Faults = slices.DeleteFunc(c.Faults, func(f service.Fault) bool { return f.Kind == service.Unknown }) // they are about an earlier run's document
	ids := map[string]string{}
	for _, e := range c.Endpoints() {
		ids[e.Name()] = e.Idempotency.ID
	}
	j.observed = append(j.observed, evidence.Observe(evidence.APISource, openapi.Outline(doc, ids)))
	return nil
}

// addDatabase lets the tests read the database, which is that of one store: the named one, or the only one.
func (j *Job) addDatabase(c contract, store string) error {
	if err := j.database.configure(true); err != nil {
		return err
	}
	if j.database.config != nil || j.request.PlanOnly {
		j.config.Watch = j.database.watch
	}
	j.config.Outboxes = map[string][]string{}
	for _, p := range c.Spec.Publishes {
		if table := cmp.Or(p.Table, "outbox"); len(p.Events) > 0 && p.Via != "direct" {
			j.config.Outboxes[table] = append(j.config.Outboxes[table], p.Events...)
		}
	}
	if store == "" && len(c.Spec.Stores) == 1 {
		store = slices.Collect(maps.Keys(c.Spec.Stores))[0]
	}
	declared, known := c.Spec.Stores[store]
	var migrations []string
	if declared.Migrations != "" {
		migrations, _ = sqlschema.List(c.files, c.Resolve(declared.Migrations)) // evctl rfc reports a folder that cannot be read
	}
	if known && strings.Contains(strings.ToLower(cmp.Or(declared.Engine, "postgres")), "postgres") && !sqlschema.AllSQL(migrations) {
		j.store = store
	}
	return nil
}

// readTables reads the definitions of a store whose migrations evctl cannot read.
func (j *Job) readTables(ctx context.Context) error {
	if j.store == "" || len(j.evidence) == 0 {
		return nil
	}
	source := evidence.StoreSource(j.store)
	if j.database.config == nil {
		old, _ := os.ReadFile(j.evidence[0]) // only a run of operations lacks a database; its one file may not exist
		if f, err := evidence.Parse(old); err == nil && slices.ContainsFunc(f.Observed, func(o evidence.Observation) bool { return o.Source == source }) {
			return fmt.Errorf("the evidence holds the tables of %s, which this run would drop; set %s", j.store, DatabaseEnv)
		}
		return nil
	}
	text, err := j.database.definitions(ctx)
	if err != nil {
		return fmt.Errorf("cannot read the tables of %s: %w", j.store, err)
	}
	j.observed = append(j.observed, evidence.Observe(source, text))
	return nil
}

// metricsURL puts the target's origin before a scrape that is only a path.
func (c contract) metricsURL() string {
	if origin, _ := splitURL(c.base); strings.HasPrefix(c.Spec.Metrics.Scrape, "/") {
		return origin + c.Spec.Metrics.Scrape
	}
	return c.Spec.Metrics.Scrape
}
