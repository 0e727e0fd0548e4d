package dir

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text/pathpattern"
)

// A Layout says which files are which versions. All paths are relative to the
// repository's root, with slashes.
type Layout struct {
	Name     string    // the registry's name, the first part of a schema ref
	Dir      string    // folder of the embedded layout, such as schemas; empty if there is none
	Patterns []Pattern // files elsewhere; the first match wins
	// Search is the folder below which every other schema and document of messages is a subject
	// too, named after its file or message; empty for none.
	Search string
	// Provisional makes the subjects of Search provisional: they are compared, but change nothing
	// for the other subjects, and a file that those refer to is no subject of its own.
	Provisional bool
	// Reserved lists further names that no provisional subject may take, such as event types.
	Reserved []string
	// Exclude lists globs of files and folders that are not subjects. References may
	// still lead to them.
	Exclude []string
	// ImportRoots are further folders from which Protobuf imports count, and into
	// which any schema may refer.
	ImportRoots []string
	// External lists the origins of references that lie outside the repository: the leading
	// elements of import paths, type names and URLs. See evctl.Schema.Opaque.
	External []string
	// Settings is the folder that holds SUBJECT/subject.yaml for the subjects of Patterns.
	Settings string
	// Tags is a glob of git tags. If it is set, only the commits that they name are published.
	Tags string
	// AllMessages makes a subject of every message in an AsyncAPI document, whatever its direction.
	AllMessages bool
	// Checkout is the repository's folder on disk; optional. Its remote origin tells the URLs
	// of this repository's files from those of another repository.
	Checkout string

	remote      func() string // readRemote, once for a registry and its earlier commits
	kinds       *sync.Map     // see kindOf; shared like remote
	ignoresLock bool          // at an earlier commit, whose files count and whose numbers do not
}

// A Pattern says which files stand for which subjects. Path is a glob in which
// {subject}, {version} and other {names} capture part of one path element, and
// {name...} one or more whole elements; Subject may use them. Without {version} the files are edited in place.
// Characters of a path that a subject name cannot have are replaced.
//
// If Subject has {message} and Path does not, the files are AsyncAPI or EventBridge
// documents, and each message that they send is a subject edited in place.
type Pattern struct {
	Path    string
	Subject string // if empty, {subject} where Path has it, and else {message}
	Since   string // git ref from which versions count; empty means the beginning
	Root    string // folder that confines references and imports; the whole repository if empty
	Message string // Protobuf message
}

// root returns the folder of the embedded registry.
func (l Layout) root() string { return path.Join(l.Dir, l.Name) }

// Paths returns the files and folders that hold everything the layout speaks
// of; "." if that is the whole repository.
func (l Layout) Paths() []string {
	paths := []string{lockFile}
	if l.Dir != "" {
		paths = append(paths, path.Clean(l.Dir))
	}
	for _, p := range l.Patterns {
		base, _ := doublestar.SplitPattern(pathpattern.Glob(p.Path))
		paths = append(paths, base)
		if p.Root != "" {
			paths = append(paths, path.Clean(p.Root))
		}
	}
	paths = append(paths, l.ImportRoots...)
	paths = append(paths, slices.DeleteFunc([]string{l.Search, l.Settings}, func(folder string) bool { return folder == "" })...)
	if slices.Contains(paths, ".") {
		return []string{"."}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// Excludes reports whether Exclude covers a file or one of the folders above it.
func (l Layout) Excludes(file string) bool {
	return slices.ContainsFunc(l.Exclude, func(glob string) bool {
		return doublestar.MatchUnvalidated(glob, file) || doublestar.MatchUnvalidated(path.Join(glob, "**"), file)
	})
}

// lockFile records versions for where history is not available.
const lockFile = "evctl.lock"

// matcher is a compiled Pattern.
type matcher struct {
	Pattern
	glob      string         // the path with * for every placeholder
	captures  *regexp.Regexp // nil if Path is a literal
	inPlace   bool
	documents bool // the files hold messages
	derives   bool // only a file's path can make the subject illegal
	order     int  // in Layout.Patterns
	search    bool // stands for Layout.Search, and has no Pattern
	matched   bool // some file matches
}

func compile(p Pattern) (*matcher, error) {
	if names := pathpattern.Names(p.Path); p.Subject == "" && (slices.Contains(names, "subject") || slices.Contains(names, "version")) {
		p.Subject = "{subject}"
	}
	p.Subject = cmp.Or(p.Subject, messageName)
	m := &matcher{Pattern: p, glob: pathpattern.Glob(p.Path), inPlace: !strings.Contains(p.Path, "{version}"), derives: derives(p.Subject)}
	if !doublestar.ValidatePattern(m.glob) {
		return nil, fmt.Errorf("layout %q is not a valid glob", p.Path)
	}
	known := map[string]bool{}
	for _, name := range pathpattern.Names(p.Path) {
		if known[name] {
			return nil, fmt.Errorf("layout %q holds {%s} twice", p.Path, name)
		}
		known[name] = true
	}
	for _, name := range pathpattern.Names(p.Subject) {
		if !known[name] && name == "message" && m.inPlace {
			m.documents = true
		} else if !known[name] {
			return nil, fmt.Errorf("layout %q has no {%s}, which its subject %q needs", p.Path, name, p.Subject)
		}
	}
	if !strings.ContainsAny(p.Path, `*?[{\`) {
		return m, nil
	}
	var err error
	if m.captures, err = regexp.Compile("(?s)^" + pathpattern.Regexp(p.Path) + "$"); err != nil {
		return nil, fmt.Errorf("layout %q is not a valid glob: %w", p.Path, err)
	}
	return m, nil
}

// match returns the subject of a path, and what {version} captures without its
// ending. The letter case of the file's ending, and .yml for .yaml, do not matter.
func (m *matcher) match(file string) (subject, version string, ok bool) {
	for _, spelling := range spellings(file) {
		if m.captures == nil {
			if spelling == m.Path {
				return m.Subject, "", true
			}
			continue
		}
		if !doublestar.MatchUnvalidated(m.glob, spelling) {
			continue
		}
		if found := m.captures.FindStringSubmatch(spelling); found != nil {
			captured := func(name string) string {
				if at := m.captures.SubexpIndex(name); at >= 0 {
					return found[at]
				}
				return messageName
			}
			if !m.inPlace {
				version = discover.Stem(captured("version"))
			}
			return pathpattern.Expand(m.Subject, func(name string, _ bool) string { return captured(name) }), version, true
		}
	}
	return "", "", false
}

// spellings returns a file's name, and that name with equivalent endings.
func spellings(file string) []string {
	ending := path.Ext(file)
	if strings.EqualFold(path.Ext(strings.TrimSuffix(file, ending)), ".schema") {
		ending = file[len(file)-len(".schema"+ending):]
	}
	stem, lower := strings.TrimSuffix(file, ending), strings.ToLower(ending)
	all := []string{file}
	for _, other := range []string{lower, strings.Replace(lower, ".yml", ".yaml", 1), strings.Replace(lower, ".yaml", ".yml", 1)} {
		if other != ending && !slices.Contains(all, stem+other) {
			all = append(all, stem+other)
		}
	}
	return all
}

// base returns the folder that the pattern's files are below.
func (m *matcher) base() string {
	base, _ := doublestar.SplitPattern(m.glob)
	return base
}

// compileLayout compiles the patterns. Literal ones are looked up by path, since a
// repository without a configuration has one for each file.
func (r *Registry) compileLayout() error {
	r.literals = map[string]*matcher{}
	for i, p := range r.layout.Patterns {
		m, err := compile(p)
		if err != nil {
			return err
		}
		m.order = i
		r.matchers = append(r.matchers, m)
		if m.captures != nil {
			r.globs = append(r.globs, m)
		} else if r.literals[p.Path] == nil {
			r.literals[p.Path] = m
		}
	}
	return nil
}

// matchersFor returns the patterns that may match a file, in their order.
func (r *Registry) matchersFor(file string) []*matcher {
	for _, spelling := range spellings(file) {
		if m := r.literals[spelling]; m != nil {
			at, _ := slices.BinarySearchFunc(r.globs, m, func(a, b *matcher) int { return a.order - b.order })
			return slices.Insert(slices.Clone(r.globs), at, m)
		}
	}
	return r.globs
}
