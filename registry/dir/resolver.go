package dir

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/schema/resolve/parsers"
)

// A blobCache holds the documents of commits by path and object id.
type blobCache map[[2]string]*resolve.Document

// document reads a file, once. The registry must be locked.
func (r *Registry) document(file string) *resolve.Document { return r.resolver.Document(file) }

func (r *Registry) newResolver() *resolve.Resolver {
	return resolve.New(resolve.Config{
		Files: r.fsys, Catalog: resolverView{r}, Parsers: parsers.All{Compiler: new(protobuf.Compiler)},
		Registry: r.layout.Name, Dir: r.layout.Dir, ImportRoots: r.layout.ImportRoots, External: r.layout.External,
		Remote: r.layout.remote,
	})
}

// A resolverView is a locked registry as a resolve.Catalog. The files of provisional subjects
// count as other files, so that every reference keeps its meaning.
type resolverView struct{ r *Registry }

func (v resolverView) Subjects() []string { return slices.DeleteFunc(v.r.Subjects(), v.r.Provisional) }

func (v resolverView) Subject(name string) (resolve.Subject, bool) {
	s := v.r.subjects[name]
	if s == nil {
		return resolve.Subject{}, false
	}
	return resolve.Subject{Family: s.family, Files: s.files, Pins: s.pins}, true
}

func (v resolverView) SubjectOf(file string) string {
	if name := v.r.files[file]; !v.r.Provisional(name) {
		return name
	}
	return ""
}

func (v resolverView) IsCopy(file string) bool {
	role, _ := v.r.Role(file)
	return role == Copy
}

func (v resolverView) Versions(ctx context.Context, name string) ([]*evctl.Schema, error) {
	s := v.r.subjects[name]
	if err := v.r.load(ctx, s); err != nil {
		return nil, err
	}
	return s.versions, nil
}

func (v resolverView) Read(file string) *resolve.Document {
	var blob string
	if tree, ok := v.r.fsys.(git.Files); ok {
		blob, _ = tree.Blob(file)
	}
	if blob == "" {
		return resolve.Read(v.r.fsys, file)
	}
	key := [2]string{file, blob}
	if v.r.blobs[key] == nil {
		v.r.blobs[key] = resolve.Read(v.r.fsys, file)
	}
	return v.r.blobs[key]
}
