package facts

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/link"
)

// transportAttempts is the default of Transport.MaxAttempts.
const transportAttempts = 3

// Migrations matches the files of pavedroad that the facts depend on.
const Migrations = "migrations/*/*.sql"

// libraryFacts returns what a program does by means of pavedroad, whose files are given.
func libraryFacts(p *link.Program, files fs.FS) (found codefacts.Facts) {
	x := paved.New(p)
	use := func(u codefacts.Use) { found.Library = append(found.Library, u) }
	topics := map[*link.Site][]string{} // by the constructor of an inbox
	for _, s := range x.Sites(note.RoleConsume) {
		u := codefacts.Use{Position: s.Pos, Kind: codefacts.Subscribes, Tables: written(p.Registered(s)...)}
		handle := x.Deduplicates(s)
		if handle != nil {
			u.Tables = append(u.Tables, paved.Note(handle, note.Rows))
		}
		options, _ := x.Options(s)
		if len(options) == 0 {
			found.Interactions = append(found.Interactions, codefacts.Interaction{Position: s.Pos, Kind: codefacts.Consumes, Tables: u.Tables})
		}
		for _, option := range options {
			u.Topics = append(u.Topics, wholeConstant(option.Roles[catalog.Value]))
			found.Interactions = append(found.Interactions, codefacts.Interaction{Position: option.Pos, Kind: codefacts.Consumes, Name: u.Topics[len(u.Topics)-1], Tables: u.Tables})
		}
		if use(u); handle != nil {
			topics[x.Constructor(handle)] = append(topics[x.Constructor(handle)], u.Topics...)
		}
	}
	for _, s := range x.Sites(note.RoleNew) {
		u := codefacts.Use{Position: s.Pos, Kind: codefacts.Constructs, Part: s.Notes[note.Part], Runs: x.Runs(s), Topics: topics[s]}
		if fallback, err := time.ParseDuration(s.Notes[note.Default]); err == nil {
			if values := x.Numbers(s, int64(fallback)); values != nil && len(x.Setters(s, "TenantTTL")) == 0 {
				u.Keeps, u.Constant = time.Duration(slices.Min(values)), true
			}
		}
		if u.Part == "idempotency" {
			for _, setter := range x.Setters(s, "Observe") {
				use(codefacts.Use{Position: setter.Pos, Kind: codefacts.Observes})
			}
		}
		if use(u); u.Part == "relay" && u.Runs {
			found.Interactions = append(found.Interactions, codefacts.Interaction{Position: s.Pos, Kind: codefacts.Relays})
		}
	}
	for _, s := range x.Sites(note.RoleTransport) {
		retry := codefacts.Retry{Position: s.Pos, Function: s.In.Subject(), Calls: []codefacts.Call{{Effect: string(catalog.Send), Sink: link.SinkName(s.Func)}}}
		if values := x.Numbers(s, transportAttempts); values != nil {
			retry.Attempts = int(max(slices.Max(values), 0))
		}
		found.Retries = append(found.Retries, retry)
	}
	for _, s := range x.Sites(note.RoleInsert) {
		use(codefacts.Use{Position: s.Pos, Kind: codefacts.Inserts})
	}
	for _, s := range x.Sites(note.RoleMetrics) {
		part := s.Notes[note.Part]
		if part == "" || slices.ContainsFunc(s.Args, func(v effects.Value) bool {
			return strings.Contains(v.Type, note.LibraryPackage+"/"+part+".Middleware")
		}) {
			use(codefacts.Use{Position: s.Pos, Kind: codefacts.Exposes})
		}
	}
	for _, s := range x.Sites(note.RoleMigrate) {
		use(codefacts.Use{Position: s.Pos, Kind: codefacts.Migrates, Migrations: migrationsOf(files, s.Args[min(2, len(s.Args)):])})
	}
	return found
}

// migrationsOf returns the migrations of some parts: of all, unless each is a constant.
func migrationsOf(files fs.FS, parts []effects.Value) (out []codefacts.Migration) {
	if files == nil {
		return nil
	}
	all := len(parts) == 0 || slices.ContainsFunc(parts, func(v effects.Value) bool { return wholeConstant(v) == "" })
	names, _ := fs.Glob(files, Migrations) // the pattern is valid
	for _, file := range names {
		name := strings.TrimSuffix(strings.TrimPrefix(file, "migrations/"), ".sql")
		if !all && !slices.ContainsFunc(parts, func(v effects.Value) bool { return v.Text == path.Dir(name) }) {
			continue
		}
		if text, err := fs.ReadFile(files, file); err == nil { // otherwise the rules miss the table
			out = append(out, codefacts.Migration{Name: name, Text: string(text)})
		}
	}
	return out
}
