package protobuf

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile/walk"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// A missingImport is a file that was not supplied.
type missingImport struct {
	path   string
	via    string // the file's own import: path itself, or one that re-exports it
	public bool   // the file re-exports it
}

// removeMissingImports lets a file link without its missing imports, and records
// them together with those that its other imports re-export.
func (u *unit) removeMissingImports(file *descriptorpb.FileDescriptorProto, deps []dependency) {
	units := map[string]*unit{}
	for _, dep := range deps {
		units[dep.path] = dep.unit
	}
	paths, public, weak := file.Dependency, file.PublicDependency, file.WeakDependency
	file.Dependency, file.PublicDependency, file.WeakDependency = nil, nil, nil
	for i, path := range paths {
		isPublic := slices.Contains(public, int32(i))
		if units[path] == nil {
			u.missing = append(u.missing, missingImport{path, path, isPublic})
			continue
		}
		for _, m := range units[path].missing {
			if m.public && !slices.Contains(u.missing, missingImport{m.path, path, isPublic}) {
				u.missing = append(u.missing, missingImport{m.path, path, isPublic})
			}
		}
		if isPublic {
			file.PublicDependency = append(file.PublicDependency, int32(len(file.Dependency)))
		}
		if slices.Contains(weak, int32(i)) {
			file.WeakDependency = append(file.WeakDependency, int32(len(file.Dependency)))
		}
		file.Dependency = append(file.Dependency, path)
	}
}

// visibleExtensions returns the full names of the extensions in the file and in the imports that were supplied.
func (u *unit) visibleExtensions(file *descriptorpb.FileDescriptorProto) map[protoreflect.FullName]bool {
	names := map[protoreflect.FullName]bool{}
	_ = walk.DescriptorProtos(file, func(name protoreflect.FullName, m proto.Message) error {
		if field, ok := m.(*descriptorpb.FieldDescriptorProto); ok && field.Extendee != nil {
			names[name] = true
		}
		return nil
	})
	var queue []protoreflect.FileDescriptor
	for _, dep := range u.imports {
		queue = append(queue, dep.file)
	}
	for seen := map[string]bool{}; len(queue) > 0; queue = queue[1:] {
		imported := queue[0]
		if seen[imported.Path()] {
			continue
		}
		seen[imported.Path()] = true
		_ = walk.Descriptors(imported, func(d protoreflect.Descriptor) error {
			if field, ok := d.(protoreflect.FieldDescriptor); ok && field.IsExtension() {
				names[d.FullName()] = true
			}
			return nil
		})
		for i := range imported.Imports().Len() {
			if next := imported.Imports().Get(i); next.IsPublic {
				queue = append(queue, next.FileDescriptor)
			}
		}
	}
	return names
}

// blameImports replaces the problems of linking with one for each missing import
// that may declare an unknown type. Other problems may only follow from those. An opaque
// import is not to blame, nor one that supplies options: the type's name is probably misspelt.
func (u *unit) blameImports(j job, file *descriptorpb.FileDescriptorProto, p *problems) {
	all, blamed := p.list, map[string]bool{}
	for i, problem := range all {
		name, unknown := unknownType(problem.Message)
		if !unknown {
			continue
		}
		t := u.describeUnknown(name, file)
		u.unknown = append(u.unknown, t)
		looksMisspelt := t.IsLocal && !t.Fits
		for _, m := range u.missing {
			switch {
			case blamed[m.path] || !slices.Contains(t.Imports, m.path):
			case slices.Contains(j.opaque, m.path):
				all[i].Message = fmt.Sprintf("%s; if a dependency declares the type, add %q to external in evctl.yaml", problem.Message, t.Name)
			case looksMisspelt && u.takesOptionsFrom(m.path):
				all[i].Message = fmt.Sprintf("%s; correct the name, import its file, or supply %q if that file declares the type", problem.Message, m.path)
			default:
				blamed[m.path] = true
				p.atImport(j.tree.file, m.via, Problem{Import: m.path, Message: fmt.Sprintf(
					"import %q is neither in the registry nor one of the bundled files (google/protobuf, google/type, confluent), and type %s is unknown without it", m.path, name)})
			}
		}
	}
	if len(blamed) > 0 {
		p.list = p.list[len(all):]
	}
}

// takesOptionsFrom reports whether a missing import is named like an option that the file uses.
func (u *unit) takesOptionsFrom(path string) bool {
	return slices.ContainsFunc(u.dropped, func(option string) bool { return sharedWords(path, option) > 0 })
}

// unknownType returns the type that a message of the linker calls unknown.
func unknownType(message string) (name string, ok bool) {
	for _, kind := range []string{"", "extendee ", "request ", "response "} {
		if _, rest, ok := strings.Cut(message, "unknown "+kind+"type "); ok {
			name, _, _ = strings.Cut(rest, ";")
			return name, true
		}
	}
	return "", false
}

// likeliestImports guesses which imports declare a type, since their content is
// not known: those whose path is most like the type's name, and among these least
// like the name of an option.
func likeliestImports(missing []missingImport, typeName string, options []string) []missingImport {
	var best []missingImport
	var bestScore [2]int
	for _, m := range missing {
		score := [2]int{sharedWords(m.path, typeName), 0}
		for _, option := range options {
			score[1] = min(score[1], -sharedWords(m.path, option))
		}
		switch order := cmp.Or(score[0]-bestScore[0], score[1]-bestScore[1]); {
		case best == nil || order > 0:
			best, bestScore = []missingImport{m}, score
		case order == 0:
			best = append(best, m)
		}
	}
	return best
}

// sharedWords counts the parts of a dotted name that are folders or the file name
// in a path, ignoring case and underscores.
func sharedWords(path, name string) (n int) {
	plain := func(s string) string { return strings.ToLower(strings.ReplaceAll(s, "_", "")) }
	segments := strings.Split(plain(strings.TrimSuffix(path, ".proto")), "/")
	for word := range strings.SplitSeq(plain(name), ".") {
		if slices.Contains(segments, word) {
			n++
		}
	}
	return n
}
