package propose

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/contracttext"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
	"github.com/evctl/evctl/pavedroad"
)

// A table is a table of one of the service's stores.
type table struct {
	*sqlschema.Table
	store string
}

// addStores adds a store for each folder of migrations that PostgreSQL's grammar accepts. The
// tables of pavedroad.Migrate belong to the only such store, or else to one of their own.
func (d *draft) addStores() {
	folders, programmed := d.storeFolders()
	library := d.library
	for _, folder := range folders {
		store := "db"
		if len(folders) > 1 {
			store = strings.ReplaceAll(strings.TrimLeft(d.relative(folder), "./"), "/", "-")
		}
		entry := contracttext.Entry{Text: fmt.Sprintf("%q: {migrations: %q}", store, d.relative(folder))}
		if engine := d.otherEngine(folder); engine != "" {
			d.Stores = append(d.Stores, contracttext.Entry{Text: fmt.Sprintf("%q: {engine: %s}", store, engine), Comment: "only PostgreSQL migrations are read"})
			continue
		}
		files, err := sqlschema.List(d.files, folder)
		if slices.Contains(programmed, folder) && !sqlschema.FollowsChangelog(d.files, files) {
			entry.Text, entry.Comment = fmt.Sprintf("%q: {}", store), d.relative(folder)+" is not plain SQL; set migrations to the output of pg_dump --schema-only"
			d.Stores = append(d.Stores, entry)
			continue
		}
		var applied []codefacts.Use
		if len(folders) == 1 {
			applied, library = library, nil
		}
		schema := sqlschema.ApplyWithLibrary(d.files, files, nil, applied)
		if err == nil && len(schema.Errors) > 0 {
			err = fmt.Errorf("%s: %s", schema.Errors[0].Position, schema.Errors[0].Message)
		}
		switch {
		case err != nil:
			d.note(folder, "is not used in a contract: %v", err)
			entry.Open, entry.Comment, schema.Tables = true, "a migration cannot be read", nil
		case len(schema.Tables) == 0:
			continue
		}
		d.Stores = append(d.Stores, entry)
		for _, t := range schema.Tables {
			d.tables = append(d.tables, table{t, store})
		}
	}
	if tables := sqlschema.ApplyWithLibrary(d.files, nil, nil, library).Tables; len(tables) > 0 {
		d.Stores = append(d.Stores, contracttext.Entry{Text: `"pavedroad": {engine: postgres}`, Comment: "the database that pavedroad.Migrate is given"})
		for _, t := range tables {
			d.tables = append(d.tables, table{t, "pavedroad"})
		}
	}
}

// storeFolders returns the migrations of each store, and those of them that another language drives.
// A schema dump stands in where no folder is plain SQL.
func (d *draft) storeFolders() (all, programmed []string) {
	all = d.own(d.migrations)
	if d.build == nil {
		return all, nil
	}
	programmed = slices.DeleteFunc(d.own(d.programmed), func(folder string) bool { return innermost(all, folder) != "" })
	all = slices.DeleteFunc(all, func(folder string) bool { return innermost(programmed, folder) != "" })
	if dumps := d.own(d.dumps); len(all) == 0 && len(dumps) > 0 {
		return dumps, nil
	}
	if len(programmed) > 1 { // Django has a folder for each app
		programmed = programmed[:1]
	}
	return append(all, programmed...), programmed
}

// keeps returns, in whole hours, the TTL or retention of the service's only value of a part of pavedroad, or "".
func (d *draft) keeps(part string) string {
	uses := slices.DeleteFunc(slices.Clone(d.library), func(u codefacts.Use) bool { return u.Part != part })
	if len(uses) != 1 || !uses[0].Constant || uses[0].Keeps < time.Hour {
		return ""
	}
	return fmt.Sprintf("%dh", uses[0].Keeps/time.Hour)
}

// otherEngine returns the database other than PostgreSQL that a folder's name or the module's only driver implies.
func (d *draft) otherEngine(folder string) string {
	requires := head(d.files, path.Join(d.moduleOf(d.root), "go.mod"), 1<<20)
	postgres := strings.Contains(requires, "/pgx") || strings.Contains(requires, "lib/pq") || strings.Contains(requires, "/pgdriver") || strings.Contains(requires, "go-pg/")
	engines := []string{"mysql", "sqlite", "clickhouse"}
	if d.build != nil {
		requires, postgres = strings.Join(d.build.needs, " "), d.build.uses(postgresDrivers) != ""
		engines = append(engines, "mariadb", "sqlserver", "mssql", "oracle")
	}
	if name := path.Base(folder); sqlschema.OtherEngine(name) && d.build != nil {
		return strings.ToLower(name)
	}
	for _, engine := range engines {
		if hasSegment(folder, engine) || !postgres && strings.Contains(requires, engine) {
			return engine
		}
	}
	return ""
}

// column returns the first column with one of the names, ignoring case and underscores, or "".
func (t table) column(names string) string {
	for _, c := range t.Columns {
		if slices.Contains(strings.Fields(names), strings.ToLower(strings.ReplaceAll(c.Name, "_", ""))) {
			return c.Name
		}
	}
	return ""
}

func (t table) isNamed(word string) bool { return strings.Contains(strings.ToLower(t.Name), word) }

// isAuxiliary reports whether a part of the library creates the table beside its main one.
func (t table) isAuxiliary(part pavedroad.Part, main string) bool {
	library, _ := pavedroad.Migrations(part) // the part is valid
	return t.Name != main && strings.Contains(library, "CREATE TABLE "+t.Name+" (")
}

func (t table) isRecord() bool {
	stores := t.column("response responsebody responsecode responsestatus fingerprint requesthash requestdigest") != ""
	return t.column("idempotencykey idemkey key keyhash") != "" && (stores || t.isNamed("idempoten")) && !t.isAuxiliary(pavedroad.Idempotency, "idempotency_keys")
}

func (t table) isOutbox() bool {
	relayed := t.column("publishedat sentat dispatchedat published topic aggregatetype") != ""
	return !t.isNamed("inbox") && !t.isNamed("dead") && t.column("payload data body message") != "" && (relayed || t.isNamed("outbox"))
}

func (t table) isInbox() bool {
	consumed := t.column("eventid messageid msgid") != "" && t.column("consumer consumergroup consumername handler") != ""
	return !t.isNamed("dead") && !t.isAuxiliary(pavedroad.Inbox, "inbox") && (consumed || t.isNamed("inbox") || t.isNamed("processed") && t.column("eventid messageid msgid") != "")
}

// reference returns the keys by which a contract names the table.
func (t table) reference() string {
	name := t.Name
	if t.Schema != "" && t.Schema != "public" {
		name = t.Schema + "." + name
	}
	return fmt.Sprintf("store: %q, table: %q", t.store, name)
}

func (t table) isAmong(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name[strings.LastIndex(name, ".")+1:], t.Name) })
}

func (d *draft) tablesThat(test func(table) bool) []table {
	return slices.DeleteFunc(slices.Clone(d.tables), func(t table) bool { return !test(t) })
}

// addRecord names the table of idempotency records. Of several the owner chooses, and also
// where services share the migrations and the source of this one does not name the header.
func (d *draft) addRecord() {
	d.TTL = d.keeps("idempotency")
	records := d.tablesThat(table.isRecord)
	for _, t := range records {
		isShared := len(d.builtBy(t.Position.File)) > 1 && d.build != nil && !d.build.takesKeys
		d.Idempotency = append(d.Idempotency, contracttext.Entry{Text: "record: {" + t.reference() + "}", Open: len(records) > 1 || isShared})
	}
}
