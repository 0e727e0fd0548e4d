package decide

import (
	"bytes"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/text/suggest"
)

// withoutCorrectedNames takes the names whose spelling the new schema corrects from the opaque types of
// published versions. Such a version never loaded, and the correction is a repair. The name may also
// have been a library's, so a version stays as it is if the rest of the new schema breaks it.
func withoutCorrectedNames(ctx context.Context, decider evctl.Decider, change evctl.Change) ([]*evctl.Schema, error) {
	published := slices.Clone(change.Old)
	for i, old := range published {
		isCorrected := func(name string) bool { return corrects(old, change.New, name) }
		if !slices.ContainsFunc(old.Opaque, isCorrected) {
			continue
		}
		change.Old = []*evctl.Schema{old}
		rest, err := compat.Check(ctx, decider, change)
		if err != nil {
			return nil, err
		}
		if rest.Verdict != evctl.Incompatible {
			published[i] = new(*old)
			published[i].Opaque = slices.DeleteFunc(slices.Clone(old.Opaque), isCorrected)
		}
	}
	return published, nil
}

// corrects reports whether next gives up an opaque name for a known one that differs by one letter.
// A similar name in another namespace or folder is another type.
func corrects(old, next *evctl.Schema, name string) bool {
	isKept := slices.Contains(next.Opaque, name) || next.Refs[name] != nil
	if isKept || old.Format == evctl.Protobuf { // a corrected import keeps the names of its types
		return false
	}
	var known []string
	isQualified := parent(name, old.Format) != "" && bytes.Contains(old.Text, []byte(name))
	if old.Format == evctl.Avro && !isQualified {
		known = strings.Fields("null boolean int long float double bytes string")
	}
	for target := range next.Refs {
		if parent(target, next.Format) == parent(name, old.Format) {
			known = append(known, stem(target, next.Format))
		}
	}
	written := stem(name, old.Format)
	return slices.ContainsFunc(known, func(meant string) bool {
		isNear := meant != written && suggest.Distance(strings.ToLower(meant), strings.ToLower(written)) <= 1
		return isNear && bytes.Count(next.Text, []byte(meant)) > bytes.Count(old.Text, []byte(meant))
	})
}

// parent returns the namespace of a type, or the folder of a file.
func parent(name string, format evctl.Format) string {
	if format == evctl.Avro {
		return name[:max(strings.LastIndex(name, "."), 0)]
	}
	return path.Dir(name)
}

// stem returns the short name of a type or a file, without a version number at its end.
func stem(name string, format evctl.Format) string {
	short, _, _ := strings.Cut(path.Base(name), ".")
	if format == evctl.Avro {
		short = name[strings.LastIndex(name, ".")+1:]
	}
	return strings.TrimRight(short, "0123456789")
}
