// Package catalog holds the semantics of the schema registry, without HTTP.
//
// Subjects are qualified names such as ":.ctx:name". A scope is a subject, a context
// (":.ctx:") or the whole registry (""). No method follows an alias: call Resolve first,
// then check rights. Lists are sorted and whole: filter them by rights, then call Page.
package catalog

import (
	"context"
	"errors"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/store"
)

// Options configure a Catalog.
type Options struct {
	Decider        evctl.Decider
	Semantics      evctl.Semantics
	Level          string        // where none is configured; empty means FULL_TRANSITIVE
	CompareTimeout time.Duration // of one comparison; 0 means 10 s
	MaxComparisons int           // at one time; 0 means a number that fits the machine
}

// A Catalog is a registry. It is safe for concurrent use.
type Catalog struct{}

var errPending = errors.ErrUnsupported

// Open loads the catalog. The caller closes the store after the catalog.
func Open(ctx context.Context, s *store.Store, o Options) (*Catalog, error) { return nil, errPending }
func (c *Catalog) Close()                                                   {}

// Ping reports whether the store answers.
func (c *Catalog) Ping(ctx context.Context) error { return errPending }

// ClusterID identifies the store.
func (c *Catalog) ClusterID() string { return "" }

// Counts returns the numbers of subjects and schemas, without a query.
func (c *Catalog) Counts() (subjects, schemas int) { return 0, 0 }

// Resolve returns the canonical name of a subject, or of the subject that it is an alias of.
func (c *Catalog) Resolve(ctx context.Context, subject string) (string, error) { return "", errPending }

func (c *Catalog) Register(ctx context.Context, subject string, r Request) (Entry, error) {
	return Entry{}, errPending
}
func (c *Catalog) Lookup(ctx context.Context, subject string, r Request, show Show) (Entry, error) {
	return Entry{}, errPending
}

// Check compares with one version, Latest, or if version is 0 with those that the level names.
func (c *Catalog) Check(ctx context.Context, subject string, version int, r Request) (Verdict, error) {
	return Verdict{}, errPending
}

// Compare judges one stored version as the successor of another, under a level ("" is the subject's).
func (c *Catalog) Compare(ctx context.Context, old, next Entry, level string) (Verdict, error) {
	return Verdict{}, errPending
}

// Source returns a stored version with its references, as engines and validators take it.
func (c *Catalog) Source(ctx context.Context, e Entry) (*evctl.Schema, error) { return nil, errPending }

// Format returns the text in a format such as "serialized" or "resolved"; an unknown format is the default.
func (c *Catalog) Format(ctx context.Context, s *Schema, format string) (string, error) {
	return "", errPending
}

// Subjects lists subjects by prefix: "" is the default context, ":*:" every context.
func (c *Catalog) Subjects(ctx context.Context, prefix string, show Show) ([]string, error) {
	return nil, errPending
}
func (c *Catalog) Entries(ctx context.Context, prefix string, show Show, latestOnly bool) ([]Entry, error) {
	return nil, errPending
}
func (c *Catalog) Versions(ctx context.Context, subject string, show Show) ([]Entry, error) {
	return nil, errPending
}

// Version may answer from another context: check rights on Entry.Subject. The same holds for Lookup.
func (c *Catalog) Version(ctx context.Context, subject string, version int, show Show) (Entry, error) {
	return Entry{}, errPending
}
func (c *Catalog) WithMetadata(ctx context.Context, subject string, properties map[string]string, show Show) (Entry, error) {
	return Entry{}, errPending
}

// ReferencedBy returns the versions that refer to a version, by id.
func (c *Catalog) ReferencedBy(ctx context.Context, subject string, version int, show Show) ([]Entry, error) {
	return nil, errPending
}

// ByID returns a version that holds the id and whose subject is visible (nil: all are). A hit costs
// no query. subject is the query parameter, and may be empty. Cache encodings with Entry.Memo.
func (c *Catalog) ByID(ctx context.Context, id int, subject string, visible func(subject string) bool) (Entry, error) {
	return Entry{}, errPending
}

// Uses returns the versions that hold an id.
func (c *Catalog) Uses(ctx context.Context, id int, subject string, show Show) ([]Entry, error) {
	return nil, errPending
}

// ByGUID returns the versions, in all contexts and soft-deleted ones too, that hold a GUID; 40403 if none.
func (c *Catalog) ByGUID(ctx context.Context, guid string) ([]Entry, error) { return nil, errPending }

func (c *Catalog) DeleteSubject(ctx context.Context, subject string, permanent bool) ([]int, error) {
	return nil, errPending
}
func (c *Catalog) DeleteVersion(ctx context.Context, subject string, version int, permanent bool) (int, error) {
	return 0, errPending
}

func (c *Catalog) Config(ctx context.Context, scope string, inherit bool) (Config, error) {
	return Config{}, errPending
}

// SetConfig returns the update as the response echoes it.
func (c *Catalog) SetConfig(ctx context.Context, scope string, u ConfigUpdate) (ConfigUpdate, error) {
	return nil, errPending
}
func (c *Catalog) DeleteConfig(ctx context.Context, scope string) (Config, error) {
	return Config{}, errPending
}
func (c *Catalog) Mode(ctx context.Context, scope string, inherit bool) (string, error) {
	return "", errPending
}

// SetMode returns the mode in upper case.
func (c *Catalog) SetMode(ctx context.Context, scope, mode string, force bool) (string, error) {
	return "", errPending
}
func (c *Catalog) DeleteMode(ctx context.Context, scope string, recursive bool) (string, error) {
	return "", errPending
}
func (c *Catalog) Contexts(ctx context.Context) ([]string, error)       { return nil, errPending }
func (c *Catalog) DeleteContext(ctx context.Context, name string) error { return errPending }
