// Package syntax finds the Python files of a repository, and has Python's own parser turn each file into a small tree.
// The repository's code is never imported or run.
package syntax

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/effects"
)

const (
	maxFileBytes   = 1 << 20
	maxRestarts    = 1 // one file may be at fault; after further failures, the interpreter is
	defaultTimeout = 15 * time.Second
)

// A File is a parsed source file.
type File struct {
	Path       string              // in the file system, with slashes
	Key        diskcache.Key       // stands for the content and the parser
	Tree       *Node               // a Module; empty if the file has a Gap
	Directives []effects.Directive // the "# evctl:" comments, in Go's form: "//evctl:ignore …"
	Gap        *Gap                // nil if the file was parsed
}

// A Gap says why a file was not parsed.
type Gap struct {
	Position       evctl.Position
	Reason, Remedy string
}

func (f *File) position(n *Node) evctl.Position {
	return evctl.Position{File: f.Path, Line: n.Line, Column: n.Column}
}

// Options configure [Parse].
type Options struct {
	LeftOut []string         // files that are parsed only if a parsed file imports them, which shows them to be no tests
	Cache   *diskcache.Cache // may be nil
	Timeout time.Duration    // for each answer of the interpreter; zero means the default
}

// Parse returns the files, sorted by path. An error means that no interpreter works, or that the context has ended.
func Parse(ctx context.Context, fsys fs.FS, paths []string, o Options) (files []*File, err error) {
	if len(paths) == 0 {
		return nil, nil
	}
	p := parser{fsys: fsys, cache: o.Cache, timeout: cmp.Or(o.Timeout, defaultTimeout)}
	if p.programs, err = findPrograms(); err != nil {
		return nil, err
	}
	p.setup = diskcache.KeyOf(fmt.Append(nil, script, p.programs))
	defer func() { p.python.stop() }()
	leftOut, parsed := newImportIndex(o.LeftOut), map[string]bool{}
	for queue := slices.Clone(paths); len(queue) > 0; queue = queue[1:] {
		if parsed[queue[0]] {
			continue
		}
		f, err := p.parse(ctx, queue[0])
		if err = cmp.Or(ctx.Err(), err); err != nil {
			return nil, err
		}
		parsed[f.Path] = true
		files, queue = append(files, f), append(queue, leftOut.importedBy(f)...)
	}
	slices.SortFunc(files, func(a, b *File) int { return cmp.Compare(a.Path, b.Path) })
	return files, nil
}

// A parser takes trees from the cache, and starts an interpreter for the other files.
type parser struct {
	fsys     fs.FS
	cache    *diskcache.Cache
	timeout  time.Duration
	programs []program
	setup    diskcache.Key // stands for the script and the programs; the entry under this key is the chosen program
	python   *interpreter  // nil until needed
	restarts int
}

func (p *parser) parse(ctx context.Context, path string) (*File, error) {
	f := &File{Path: path, Tree: &Node{Kind: Module, Line: 1, Column: 1}}
	skip := func(at *Node, reason, remedy string) (*File, error) {
		f.Gap = &Gap{Position: f.position(at), Reason: reason, Remedy: remedy + ", or list the file in lint.exclude"}
		return f, nil
	}
	source, err := p.read(path)
	if err != nil {
		return skip(f.Tree, err.Error(), "make the file readable")
	}
	if len(source) > maxFileBytes {
		return skip(f.Tree, fmt.Sprintf("the file is larger than %d MiB", maxFileBytes>>20), "split the file")
	}
	f.Key = diskcache.KeyOf(p.setup[:], source)
	tree, err := p.tree(ctx, f.Key, source)
	switch {
	case err != nil:
		return nil, err
	case tree.Is(tooDeep):
		return skip(f.Tree, fmt.Sprintf("the code is nested more than %d levels deep", maxDepth), "simplify the code")
	case tree.Is(invalid):
		p.cache.Put(p.setup, nil) // the user may now activate a newer version behind the same shims
		return skip(tree, tree.Text, "correct the file, set EVCTL_PYTHON to the Python that runs the service")
	}
	f.Tree.Body = tree.Body
	for _, c := range tree.Args {
		f.addDirective(c)
	}
	return f, nil
}

// read stops one byte after the limit.
func (p *parser) read(path string) ([]byte, error) {
	file, err := p.fsys.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, maxFileBytes+1))
}

// tree returns a Module, or a node of the kind invalid or tooDeep.
func (p *parser) tree(ctx context.Context, key diskcache.Key, source []byte) (*Node, error) {
	cached, _ := p.cache.Get(key)
	if tree := decode(cached); tree != nil {
		return tree, nil
	}
	if err := p.start(ctx); err != nil {
		return nil, err
	}
	encoded, err := p.python.lower(ctx, source)
	tree := decode(encoded)
	switch {
	case tree == nil:
		err = fmt.Errorf("%s %w", p.python.path, cmp.Or(err, errBadAnswer))
		p.python.stop()
		p.python = nil
		if p.restarts++; p.restarts > maxRestarts {
			return nil, err
		}
		tree = &Node{Kind: invalid, Line: 1, Column: 1, Text: err.Error()}
	case tree.Is(invalid):
		tree.Text = fmt.Sprintf("Python 3.%d cannot parse the file: %s", p.python.minor, tree.Text)
	default:
		p.cache.Put(key, encoded)
	}
	return tree, nil
}

// start ensures that an interpreter runs. The cache keeps the choice, since the shims of version managers are slow to try.
func (p *parser) start(ctx context.Context) (err error) {
	if p.python != nil {
		return nil
	}
	chosen, _ := p.cache.Get(p.setup)
	if i := slices.IndexFunc(p.programs, func(c program) bool { return c.path == string(chosen) }); i >= 0 {
		if p.python, err = startNewest(ctx, p.programs[i:i+1], p.timeout); err == nil {
			return nil
		}
	}
	if p.python, err = startNewest(ctx, p.programs, p.timeout); err == nil {
		p.cache.Put(p.setup, []byte(p.python.path))
	}
	return err
}
