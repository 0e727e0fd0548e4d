package decide

import (
	"context"
	"maps"
	"path"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/registry/dir"
)

// likelyEvents returns the subjects that do not only serve gRPC, or all subjects if there are no others.
func likelyEvents(ctx context.Context, subjects map[*dir.Registry][]string) []string {
	var all, likely []string
	for registry, names := range subjects {
		files := map[string]*protobuf.File{}
		used := map[protoreflect.FullName]bool{} // by any file, since a client's copy may omit methods
		for _, name := range names {
			if files[name] = serviceFile(ctx, registry, name); files[name] != nil {
				maps.Copy(used, files[name].Used())
			}
		}
		for name, file := range files {
			all = append(all, name)
			if file == nil || hasOtherMessage(file, used) {
				likely = append(likely, name)
			}
		}
	}
	if len(likely) == 0 {
		return all
	}
	return likely
}

// serviceFile returns the latest version of a subject if it declares a gRPC service, or else nil.
// A schema that cannot be read, or whose settings name a message, may be an event, and so gives nil.
func serviceFile(ctx context.Context, registry *dir.Registry, subject string) *protobuf.File {
	if path.Ext(registry.SettingsPosition(subject, "").File) != ".proto" { // spares reading the history
		return nil
	}
	versions, err := registry.Versions(ctx, subject)
	if err != nil || len(versions) == 0 {
		return nil
	}
	file, err := protobuf.Compile(ctx, versions[len(versions)-1])
	if err != nil || file.Named() || file.Services().Len() == 0 {
		return nil
	}
	return file
}

func hasOtherMessage(file *protobuf.File, used map[protoreflect.FullName]bool) bool {
	for i := range file.Messages().Len() {
		if !used[file.Messages().Get(i).FullName()] {
			return true
		}
	}
	return false
}
