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

// libraryFacts returns the facts about a program's use of pavedroad, evctl's runtime library. A part is a
// component of that library: the idempotency middleware, a relay, a pruner or an inbox.
// The argument files holds the library's folder, and may be nil.
func libraryFacts(p *link.Program, files fs.FS) codefacts.Facts {
	l := libraryUses{program: p, index: paved.New(p), topics: map[*link.Site][]string{}}
	for _, s := range l.index.Sites(note.RoleConsume) {
		l.addSubscription(s)
	}
	for _, s := range l.index.Sites(note.RoleNew) {
		l.addConstructor(s)
	}
	for _, s := range l.index.Sites(note.RoleTransport) {
		l.addTransport(s)
	}
	for _, s := range l.index.Sites(note.RoleInsert) {
		l.add(codefacts.Use{Position: s.Pos, Kind: codefacts.Inserts})
	}
	for _, s := range l.index.Sites(note.RoleTx) {
		if s.Func == note.LibraryPackage+"/idempotency.Call" {
			l.add(codefacts.Use{Position: s.Pos, Kind: codefacts.Calls})
		}
	}
	for _, s := range l.index.Sites(note.RoleMetrics) {
		if exposesMetrics(s) {
			l.add(codefacts.Use{Position: s.Pos, Kind: codefacts.Exposes})
		}
	}
	for _, s := range l.index.Sites(note.RoleMigrate) {
		parts := s.Args[min(2, len(s.Args)):] // after the context and the database
		l.add(codefacts.Use{Position: s.Pos, Kind: codefacts.Migrates, Migrations: migrationsOf(files, parts)})
	}
	return l.found
}

// libraryUses collects the facts about pavedroad.
type libraryUses struct {
	program *link.Program
	index   *paved.Index
	topics  map[*link.Site][]string // the topics that each inbox handles, by the call of the inbox's constructor
	found   codefacts.Facts
}

func (l *libraryUses) add(u codefacts.Use) { l.found.Library = append(l.found.Library, u) }

func (l *libraryUses) addInteraction(i codefacts.Interaction) {
	l.found.Interactions = append(l.found.Interactions, i)
}

// addSubscription adds a call of Consume, with an interaction for each of its topics.
func (l *libraryUses) addSubscription(s *link.Site) {
	u := codefacts.Use{Position: s.Pos, Kind: codefacts.Subscribes, Tables: written(l.program.Registered(s)...)}
	handle := l.index.Deduplicates(s) // the call of an inbox's Handle that gets the messages, or nil
	if handle != nil {
		inboxTable := paved.Note(handle, note.Rows)
		u.Tables = append(u.Tables, inboxTable)
	}
	options, _ := l.index.Options(s) // each of these sites sets a topic; an incomplete list is used as it is
	if len(options) == 0 {           // the subscription counts although its topic is not known
		l.addInteraction(codefacts.Interaction{Position: s.Pos, Kind: codefacts.Consumes, Tables: u.Tables})
	}
	for _, option := range options {
		topic := wholeConstant(option.Roles[catalog.Value])
		u.Topics = append(u.Topics, topic)
		l.addInteraction(codefacts.Interaction{Position: option.Pos, Kind: codefacts.Consumes, Name: topic, Tables: u.Tables})
	}
	l.add(u)
	if handle != nil {
		inbox := l.index.Constructor(handle)
		l.topics[inbox] = append(l.topics[inbox], u.Topics...)
	}
}

// addConstructor adds the construction of a part. The subscriptions must have been added.
func (l *libraryUses) addConstructor(s *link.Site) {
	u := codefacts.Use{Position: s.Pos, Kind: codefacts.Constructs, Part: s.Notes[note.Part], Runs: l.index.Runs(s), Topics: l.topics[s]}
	u.Keeps, u.Constant = l.retention(s)
	if u.Part == "idempotency" {
		for _, setter := range l.index.Setters(s, "Observe") {
			l.add(codefacts.Use{Position: setter.Pos, Kind: codefacts.Observes})
		}
	}
	l.add(u)
	if u.Part == "relay" && u.Runs {
		l.addInteraction(codefacts.Interaction{Position: s.Pos, Kind: codefacts.Relays})
	}
}

// retention returns the shortest time for which a part keeps its rows, and whether that time is known.
// The option TenantTTL is a function that gives each tenant its own time, so the time is then unknown.
func (l *libraryUses) retention(constructor *link.Site) (time.Duration, bool) {
	fallback, err := time.ParseDuration(constructor.Notes[note.Default])
	if err != nil {
		return 0, false
	}
	values := l.index.Numbers(constructor, int64(fallback))
	if values == nil { // some value is no constant
		return 0, false
	}
	if variesByTenant := len(l.index.Setters(constructor, "TenantTTL")) > 0; variesByTenant {
		return 0, false
	}
	return time.Duration(slices.Min(values)), true
}

// addTransport adds the retries of a Transport.
func (l *libraryUses) addTransport(s *link.Site) {
	send := codefacts.Call{Effect: string(catalog.Send), Sink: link.SinkName(s.Func)}
	retry := codefacts.Retry{Position: s.Pos, Function: s.In.Subject(), Calls: []codefacts.Call{send}}
	if values := l.index.Numbers(s, transportAttempts); values != nil {
		retry.Attempts = int(max(slices.Max(values), 0)) // a negative option gives 0, which means no known limit
	}
	l.found.Retries = append(l.found.Retries, retry)
}

// exposesMetrics reports whether a site with RoleMetrics really exposes them. If the catalogue names
// a part for the function, an argument must be that part's middleware.
func exposesMetrics(s *link.Site) bool {
	part := s.Notes[note.Part]
	return part == "" || slices.ContainsFunc(s.Args, func(v effects.Value) bool {
		return strings.Contains(v.Type, note.LibraryPackage+"/"+part+".Middleware")
	})
}

// migrationsOf returns the migrations of the parts that a call of Migrate names.
// If the call names no part, or one that is no constant, it returns all migrations.
func migrationsOf(files fs.FS, parts []effects.Value) (out []codefacts.Migration) {
	if files == nil {
		return nil
	}
	all := len(parts) == 0 || slices.ContainsFunc(parts, func(v effects.Value) bool { return wholeConstant(v) == "" })
	names, _ := fs.Glob(files, Migrations) // the pattern is valid
	for _, file := range names {
		name := strings.TrimSuffix(strings.TrimPrefix(file, "migrations/"), ".sql")
		namesItsPart := func(v effects.Value) bool { return v.Text == path.Dir(name) }
		if isWanted := all || slices.ContainsFunc(parts, namesItsPart); !isWanted {
			continue
		}
		if text, err := fs.ReadFile(files, file); err == nil { // otherwise the rules miss the table
			out = append(out, codefacts.Migration{Name: name, Text: string(text)})
		}
	}
	return out
}
