// Package resolve finds the documents that a schema refers to: the targets of $ref, Protobuf
// imports and Avro's named types. The gate and producers share it, so that a reference means
// the same to both. References resolve within one file system; nothing is fetched.
package resolve

import (
	"context"
	"errors"
	"io/fs"
	"path"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
)

// MaxRefs bounds the documents that one schema refers to, also through others.
const MaxRefs = 1000

// A Catalog says which files are versions of which subjects.
type Catalog interface {
	// Subjects returns the names of all subjects, sorted.
	Subjects() []string
	Subject(name string) (Subject, bool)
	// SubjectOf returns the subject that a file belongs to, or "".
	SubjectOf(file string) string
	// IsCopy reports whether a file stands for a version that has another file.
	IsCopy(file string) bool
	// Versions returns the versions of an existing subject, ascending. It must not resolve them.
	Versions(ctx context.Context, subject string) ([]*evctl.Schema, error)
	// Read is [Read], through the cache that the catalog may have.
	Read(file string) *Document
}

// A Subject is what a resolver needs to know of a subject.
type Subject struct {
	Family string         // the name without the major version, if versions have one
	Files  map[int]string // by version; of a file edited in place, by 0
	Pins   Pins
}

// Parsers answer the questions that need a parser of Avro or Protobuf. Package parsers
// implements them, so that a program for JSON alone can leave them out.
type Parsers interface {
	// UnknownAvroType returns the first name that neither the schema nor its Refs declare.
	UnknownAvroType(*evctl.Schema) (Reference, bool)
	DeclaredAvroTypes(*evctl.Schema) []string
	UnknownProtoTypes(context.Context, *evctl.Schema) []UnknownType
	// Imports returns the paths in the import statements of Protobuf or Avro IDL.
	Imports(*evctl.Schema) []string
	// BundlesProto reports whether evctl carries the file of a Protobuf import.
	BundlesProto(name string) bool
	// ResolvesProto reports whether a Protobuf import compiles without a file.
	ResolvesProto(name string) bool
	// SameText reports whether two texts differ only in what never matters.
	SameText(a, b *evctl.Schema) bool
}

// Config says where a Resolver looks. Paths are those of Files.
type Config struct {
	Files       fs.FS
	Catalog     Catalog
	Parsers     Parsers
	Registry    string   // the first part of a schema ref
	Dir         string   // folder of the embedded layout; empty if there is none
	ImportRoots []string // further folders that references may lead into
	External    []string // origins of references that lie outside Files
	// Remote returns the git address that Files were cloned from, or "". It may be nil.
	Remote func() string
}

// A Resolver resolves references among the files of one file system. It is not safe for
// concurrent use.
type Resolver struct {
	Config
	loaded  map[string]*Document
	indexes map[indexKey]index
	protos  map[string][]string              // .proto files by base name; made when needed
	bufs    map[string]discover.Buf          // by folder
	names   map[evctl.Format]map[string]bool // see localNames
}

// New returns a resolver. It reads files only when a reference needs them.
func New(config Config) *Resolver {
	return &Resolver{
		Config: config, loaded: map[string]*Document{}, indexes: map[indexKey]index{},
		bufs: map[string]discover.Buf{}, names: map[evctl.Format]map[string]bool{},
	}
}

// A Scope is what a schema's subject says about its references.
type Scope struct {
	Pins    Pins
	Pattern *Pattern // nil in the embedded layout
	// Admits reports whether a reference may be an opaque type. If it is nil, none may.
	Admits func(External) bool
}

// A Pattern describes the configured path that matches a schema's file.
type Pattern struct {
	Root string // folder that confines references; the whole file system if empty
	Base string // folder that the matching files are below
}

// A Result is everything that one schema refers to.
type Result struct {
	Refs      map[string]*evctl.Schema // see evctl.Schema.Refs
	Opaque    []string                 // see evctl.Schema.Opaque
	Consulted map[string]bool          // files that decide what a reference means; they need not exist
	Problems  []Problem
	Unpinned  []Unpinned
	Full      bool // MaxRefs is reached
	Partial   bool // some reference leads nowhere, perhaps one that another subject reports
}

// A Reference is a $ref, an import or a type's name, and where it stands.
type Reference struct {
	Name     string
	Position evctl.Position
	Pointer  string
}

// A Problem is a reference that leads nowhere.
type Problem struct {
	Reference
	Cause  error
	Origin string // the entry of Config.External that would make the reference opaque, if any
}

// Causes of a Problem.
var (
	ErrOutside   = errors.New("outside the folders that this schema may refer to")
	ErrAmbiguous = errors.New("ambiguous")
	ErrNoImport  = errors.New("no such file") // harmless if the import only supplies options
)

// Unpinned is a reference to a name that later versions of its target declare too.
type Unpinned struct {
	Reference
	Target *evctl.Schema
}

// Resolve follows the references of a schema, also through other documents.
func (r *Resolver) Resolve(ctx context.Context, schema *evctl.Schema, scope Scope) Result {
	c := &closure{ctx: ctx, resolver: r, scope: scope, schema: schema, importErrors: map[string]error{}}
	c.Refs, c.Consulted = map[string]*evctl.Schema{}, map[string]bool{}
	switch schema.Format {
	case evctl.JSON:
		c.json()
	case evctl.Avro:
		c.avro()
	case evctl.Protobuf:
		c.protobuf()
		c.admitProtoTypes()
	}
	return c.Result
}

// registryFolder returns the folder of the embedded registry.
func (r *Resolver) registryFolder() string { return path.Join(r.Dir, r.Registry) }
