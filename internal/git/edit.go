package git

import "strings"

// File modes as git prints them.
const (
	submodule = "160000"
	symlink   = "120000"
)

// isRegular tells a file from a link, a folder, a submodule and a deleted file.
func isRegular(mode string) bool { return strings.HasPrefix(mode, "100") }

// An Edit is a file that differs between two commits.
type Edit struct {
	Step     // Parent is empty if the clone has none
	Path     string
	Old, New string // object ids; empty where the file is absent

	kind             Kind   // never Submodule
	movedFrom        string // set if kind is Renamed
	oldMode, newMode string
}

// IsAdded reports whether the earlier commit lacks the file.
func (e Edit) IsAdded() bool { return e.kind == Added }

// IsLink reports whether the edit leaves a symbolic link.
func (e Edit) IsLink() bool { return e.newMode == symlink }

// Blob returns the object id of the new contents; "" for a deleted file and for a submodule.
func (e Edit) Blob() string {
	if e.newMode == submodule {
		return ""
	}
	return e.New
}

// A diff is the edits that git lists under one header, which names a commit.
type diff struct {
	header string
	edits  []Edit
}

// setStep records in the edits which commits were compared.
func (d diff) setStep(step Step) {
	for i := range d.edits {
		d.edits[i].Step = step
	}
}

// parseDiffs reads what log, diff and diff-tree print with --raw -z --no-abbrev. Each field ends
// in NUL. An edit is a field that starts with a colon, and then one path, or two for a move.
// Any other field is a header.
func parseDiffs(out string) []diff {
	nextField := func() (field string) {
		field, out, _ = strings.Cut(out, "\x00")
		return field
	}
	var diffs []diff
	for out != "" {
		field := strings.TrimPrefix(nextField(), "\n")
		columns, isEdit := strings.CutPrefix(field, ":")
		if !isEdit {
			diffs = append(diffs, diff{header: field})
			continue
		}
		edit := parseColumns(columns)
		if edit.kind == Renamed {
			edit.movedFrom = nextField()
		}
		edit.Path = nextField()
		if diffs == nil { // git diff prints no header
			diffs = []diff{{}}
		}
		last := &diffs[len(diffs)-1]
		last.edits = append(last.edits, edit)
	}
	return diffs
}

// parseColumns reads two modes, two object ids and a status.
func parseColumns(text string) Edit {
	var columns [5]string
	for i := range columns {
		columns[i], text, _ = strings.Cut(text, " ")
	}
	return Edit{
		oldMode: columns[0],
		newMode: columns[1],
		Old:     objectID(columns[2]),
		New:     objectID(columns[3]),
		kind:    kindOf(columns[4]),
	}
}

// objectID returns "" for the zeros that stand for no object.
func objectID(column string) string {
	if strings.TrimLeft(column, "0") == "" {
		return ""
	}
	return column
}

func kindOf(status string) Kind {
	switch {
	case status == "A":
		return Added
	case status == "D":
		return Deleted
	case strings.HasPrefix(status, "R"): // the similarity follows
		return Renamed
	}
	return Modified
}

// changesOf returns the edits without their contents.
func changesOf(edits []Edit) []Change {
	var changes []Change
	for _, edit := range edits {
		change := Change{Kind: edit.kind, Path: edit.Path, Old: edit.movedFrom}
		if edit.oldMode == submodule || edit.newMode == submodule {
			change.Kind = Submodule
		}
		changes = append(changes, change)
	}
	return changes
}
