package embedded

import (
	"fmt"
	"path"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// isSchema tells a schema, or a document of messages, from a sample event or a README.
func (r *reader) isSchema(file string) bool {
	if discover.SchemaEnding(file) != "" {
		return true
	}
	_, knownEnding := schemafile.FormatOf(file)
	if !knownEnding && !isNamedLikeVersion(file) || discover.OwnName(file) != "" {
		return false
	}
	if len(r.subjects) == 0 { // an empty source needs an explanation
		return true
	}
	raw, err := resolve.ReadFile(r.fsys, file)
	return err != nil || schemafile.DeclaresJSONSchema(file, raw) || discover.KindOf(file, raw) != discover.None
}

func isNamedLikeVersion(file string) bool {
	_, ok := discover.ParseVersion(stem(file))
	return ok
}

func notAVersion(file string) error {
	return fmt.Errorf("%s is not loaded: want REGISTRY/SUBJECT/VERSION, such as events/order.paid/1%s; "+
		"for any other layout, run evctl bundle and use envelope.FromBundle", file, path.Ext(file))
}

// wrongLayout explains why a folder with a schema file has no subject.
func (r *reader) wrongLayout(file string) error {
	for _, other := range r.others {
		if !isNamedLikeVersion(other) {
			continue
		}
		if depth(other) <= subjectDepth {
			return fmt.Errorf("%w; if this is the folder of a registry, pass the folder above it", notAVersion(other))
		}
		root := path.Dir(path.Dir(path.Dir(other)))
		return fmt.Errorf("%w; if %s holds the registries, pass fs.Sub(fsys, %q)", notAVersion(other), root, root)
	}
	return notAVersion(file)
}
