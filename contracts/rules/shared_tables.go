package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

// schemaOfStore returns the schema of a store, by default of the only one. Without a
// schema the sheet says why.
func schemaOfStore(s *target, v *verdict.Sheet, at evctl.Position, id string) *sqlschema.Schema {
	if id == "" && len(s.Spec.Stores) == 1 {
		id = slices.Collect(maps.Keys(s.Spec.Stores))[0]
	}
	store, load := s.Spec.Stores[id], s.read.Schemas[id]
	engine := strings.ToLower(store.Engine)
	switch {
	case store.Migrations == "" && len(libraryUses(s, codefacts.Migrates, "")) == 0 && (load == nil || len(load().Tables)+len(load().Errors) == 0):
		v.NotConfigured(at, "the contract names no migrations for the store; set migrations in spec.stores, or let evctl probe read the database")
	case engine != "" && !strings.Contains(engine, "postgres"):
		v.NotConfigured(at, "store %s is %s, and only PostgreSQL migrations are read", id, store.Engine).Unsupported()
	case load == nil:
		v.Broken(at, "%s cannot be read", store.Migrations)
	case len(load().Tables) == 0 && len(load().Errors) == 0:
		v.Inconclusive(at, "no SQL migration in %s leaves a table; let evctl probe read the database, or name a schema dump", store.Migrations).Lacking()
	default:
		return load()
	}
	return nil
}

// storeTable returns a table that the contract names at a position. Without a table the
// sheet says why.
func storeTable(s *target, v *verdict.Sheet, at evctl.Position, store, name string) *sqlschema.Table {
	if name == "" {
		v.NotConfigured(at, "the contract names no table")
		return nil
	}
	schema := schemaOfStore(s, v, at, store)
	if schema == nil {
		return nil
	}
	t, problem := schema.Table(name)
	switch {
	case problem != nil:
		v.Inconclusive(problem.Position, "table %s cannot be worked out: %s", name, problem.Message)
		return nil
	case t == nil:
		v.Fail(at, "table %s does not exist after the migrations; create it, or correct the name", name)
	}
	return t
}

// A columnRole is a purpose of a column, with the names that such a column may have.
type columnRole struct {
	role  string
	names []string
}

// roleOf returns a role with the column that the contract maps it to, or its usual names.
func roleOf(role string, mapped map[string]string) columnRole {
	usual := map[string]string{
		"tenant":         "tenant_id tenant caller_id client_id account_id customer_id merchant_id user_id org_id organization_id",
		"endpoint":       "endpoint route operation request_path path",
		"key":            "idem_key idempotency_key key",
		"fingerprint":    "fingerprint request_hash request_fingerprint request_digest payload_hash body_hash request_params",
		"status":         "status state",
		"locked_until":   "locked_until lease_until lease_expires_at locked_at",
		"locked_by":      "locked_by lock_owner lock_token lease_owner lease_token",
		"version":        "version lock_version fencing_token",
		"recovery_point": "recovery_point",
		"sender":         "sender source provider vendor tenant_id account_id org_id",
		"event_id":       "event_id message_id msg_id",
		"consumer":       "consumer consumer_group consumer_name consumer_id group_id handler subscriber source tenant_id",
	}
	if name := mapped[role]; name != "" {
		return columnRole{role, []string{name}}
	}
	return columnRole{role, strings.Fields(usual[role])}
}

// matches ignores case and underscores, so that Prisma's tenantId is tenant_id.
func (r columnRole) matches(column string) bool {
	return slices.ContainsFunc(r.names, func(name string) bool {
		return strings.EqualFold(strings.ReplaceAll(name, "_", ""), strings.ReplaceAll(column, "_", ""))
	})
}

func (r columnRole) in(t *sqlschema.Table) *sqlschema.Column {
	if i := slices.IndexFunc(t.Columns, func(c *sqlschema.Column) bool { return r.matches(c.Name) }); i >= 0 {
		return t.Columns[i]
	}
	return nil
}

// A uniqueness is the unique key that a table must have.
type uniqueness struct {
	id       columnRole
	scope    []columnRole // must be in the key
	optional columnRole   // may be in the key
	want     string
}

// judge passes a table that has the key, and no other key that ignores the scope.
func (u uniqueness) judge(v *verdict.Sheet, t *sqlschema.Table) *verdict.Verdict {
	var good, bad *sqlschema.Key
	var why string
	for _, k := range t.Keys {
		if !slices.ContainsFunc(k.Columns, u.id.matches) {
			continue
		}
		defect, narrow := u.defect(t, k)
		if defect == "" {
			good = k
		} else if bad == nil || narrow {
			bad, why = k, defect
		}
		if narrow {
			good = nil
			break
		}
	}
	switch {
	case good != nil:
		return v.Pass(good.Position, "table %s is unique by (%s)", t.Name, strings.Join(good.Columns, ", "))
	case bad != nil:
		return v.Fail(bad.Position, "unique key (%s) of table %s %s; want %s", strings.Join(bad.Columns, ", "), t.Name, why, u.want)
	}
	return v.Fail(t.Position, "table %s has no unique key on %s, so two copies can both be inserted; want %s", t.Name, u.id.names[0], u.want)
}

// defect says what is wrong with a key. A narrow key refuses rows that belong to another scope.
func (u uniqueness) defect(t *sqlschema.Table, k *sqlschema.Key) (why string, narrow bool) {
	for _, column := range t.PartitionBy {
		if column == "" || !slices.Contains(k.Columns, column) {
			return "lacks the partition key, so PostgreSQL refuses the migration", false
		}
	}
	roles := append([]columnRole{u.id, u.optional}, u.scope...)
	for _, column := range k.Columns {
		i := slices.IndexFunc(roles, func(r columnRole) bool { return r.matches(column) })
		switch {
		case i < 0 && slices.Contains(t.PartitionBy, column):
			return "includes the partition column " + column + ", so the same key can be inserted twice", false
		case i < 0:
			return "includes " + cmp.Or(column, "an expression") + ", so the same key can be inserted twice", false
		case i > 0 && t.Column(column) != nil && !t.Column(column).NotNull:
			why = "includes " + column + ", which can be null, and nulls never conflict"
		}
		roles[i] = columnRole{}
	}
	for _, r := range u.scope {
		if !slices.ContainsFunc(k.Columns, r.matches) {
			return "lacks the " + r.role + ", so keys collide across " + r.role + "s", true
		}
	}
	switch {
	case k.Partial:
		why = "covers only some rows"
	case k.Deferrable:
		why = "is deferrable, so ON CONFLICT cannot use it"
	}
	return why, false
}

// A recordUse is the idempotency of the service, or of an operation that has its own.
type recordUse struct {
	service.Idempotency
	at evctl.Position
}

// hasOwnColumn reports whether a unique column takes the place of a record.
func hasOwnColumn(i service.Idempotency) bool { return i.Mode == "natural_key" || i.Mode == "webhook" }

// recordUses calls judge for each, the sheet being about it.
func recordUses(s *target, v *verdict.Sheet, judge func(recordUse)) {
	shared := s.Spec.Idempotency
	if shared.Mode != "none" && (shared.Record.Table != "" || hasOwnColumn(shared)) {
		v.On("", s.MoneyMoving())
		judge(recordUse{shared, s.Position("spec", "idempotency", "record")})
	}
	for _, id := range slices.Sorted(maps.Keys(s.Spec.Operations)) {
		o := s.Spec.Operations[id]
		own := o.Idempotency
		if own.Mode == "none" || !hasOwnColumn(own) && own.Record.Table == "" {
			continue
		}
		own.Mode, own.Column = cmp.Or(own.Mode, shared.Mode), cmp.Or(own.Column, shared.Column)
		own.Record.Store = cmp.Or(own.Record.Store, shared.Record.Store)
		v.On(id, o.MoneyMoving)
		judge(recordUse{own, s.Position("spec", "operations", id, "idempotency")})
	}
	switch at := s.Position("spec", "idempotency"); {
	case len(v.Verdicts) > 0:
	case strings.EqualFold(s.Spec.Stores[shared.Record.Store].Engine, "redis"):
		v.NotApplicable(at, "records in Redis have no table; see REC-005")
	case shared.Mode == "none" || s.Spec.OpenAPI == "" && len(s.Spec.Operations) == 0:
		v.NotApplicable(at, "the service has no operations that take a key")
	default:
		v.NotConfigured(at, "the contract names no record table; set idempotency.record.table, or for Redis idempotency.record.store")
	}
}
