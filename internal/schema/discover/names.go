package discover

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/schema/schemafile"
)

// A Version is a version as a file name spells it: 2, v2, 2.1.0 or 1-0-2.
type Version struct {
	// Parts has one number for a plain version. Otherwise the first is the major
	// version, or SchemaVer's MODEL.
	Parts []int
}

// ParseVersion parses a version. Plain versions count from 1, and no number has
// leading zeros.
func ParseVersion(text string) (Version, bool) {
	text = strings.TrimPrefix(strings.ToLower(text), "v")
	parts := strings.Split(text, ".")
	if dashed := strings.Split(text, "-"); len(dashed) == 3 {
		parts = dashed
	}
	var v Version
	for _, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil || n < 0 || strconv.Itoa(n) != part {
			return Version{}, false
		}
		v.Parts = append(v.Parts, n)
	}
	return v, len(parts) <= 3 && (len(parts) > 1 || v.Parts[0] > 0)
}

// Plain reports whether the version is a single number.
func (v Version) Plain() bool { return len(v.Parts) == 1 }

// String returns the numbers joined by dots, whatever the spelling was.
func (v Version) String() string {
	parts := make([]string, len(v.Parts))
	for i, n := range v.Parts {
		parts[i] = strconv.Itoa(n)
	}
	return strings.Join(parts, ".")
}

// LineName returns the subject of a version: each major version has its own.
func LineName(subject string, v Version) string {
	if len(v.Parts) < 2 {
		return subject
	}
	return fmt.Sprintf("%s.v%d", subject, v.Parts[0])
}

// Stem removes a schema ending, in any letter case. Other endings stay.
func Stem(file string) string {
	if _, ok := schemafile.FormatOf(file); ok {
		return strings.TrimSuffix(file, path.Ext(file))
	}
	return file
}

// hasOpenEnding reports whether a file's ending says that it is a schema, and not in which language.
func hasOpenEnding(file string) bool { return strings.EqualFold(path.Ext(file), ".schema") }

// IsAlias reports whether a name without its ending stands for the newest version.
func IsAlias(stem string) bool {
	return strings.EqualFold(stem, "current") || strings.EqualFold(stem, "latest")
}

// ConfigNames lists the names of the configuration file in the order of preference.
func ConfigNames() []string { return []string{"evctl.yaml", ".evctl.yaml", "evctl.yml", ".evctl.yml"} }

// AcceptedFolder holds the accepted breaks, one file each.
const AcceptedFolder = "evctl.accepted"

// OwnName returns the standard name of the evctl file that a file is named like, in
// any letter case and with either YAML ending, or "". Accepted breaks go by their folder.
func OwnName(file string) string {
	name := strings.TrimPrefix(strings.ToLower(path.Base(file)), ".")
	if stem, ok := strings.CutSuffix(name, ".yml"); ok {
		name = stem + ".yaml"
	}
	if path.Base(path.Dir(file)) == AcceptedFolder && path.Ext(name) == ".yaml" && !schemafile.IsAppleDouble(file) {
		return AcceptedFolder
	}
	switch name {
	case "evctl.yaml", "subject.yaml", "contract.yaml", "evctl.exceptions.yaml", "evctl.baseline.yaml":
		return name
	}
	return ""
}

// IsDocumentation reports whether a file's name shows that it is no contract: text,
// an image, a license or a dot file.
func IsDocumentation(file string) bool {
	name := strings.ToLower(path.Base(file))
	if _, schema := schemafile.FormatOf(name); schema {
		return false
	}
	switch path.Ext(name) {
	case ".md", ".markdown", ".rst", ".adoc", ".txt", ".html", ".pdf", ".png", ".jpg", ".jpeg", ".gif", ".svg":
		return true
	}
	return strings.HasPrefix(name, ".") || slices.Contains([]string{"readme", "license", "notice", "changelog", "codeowners", "owners"}, name)
}

// ForeignFolder returns the outermost folder above a file that holds other people's
// files or test data, or "". Such folders are searched only if a path names them.
func ForeignFolder(file string) string {
	for end := 0; ; end++ {
		length := strings.IndexByte(file[end:], '/')
		if length < 0 {
			return ""
		}
		if end += length; isForeign(file[end-length : end]) {
			return file[:end]
		}
	}
}

func isForeign(folder string) bool {
	return strings.HasPrefix(folder, ".") || folder == "node_modules" || folder == "vendor" || folder == "testdata"
}

// SchemaEnding returns the ending by which a file is a schema whatever it holds, in
// lower case: .avsc, .avdl, .avpr, .proto, .schema.json or .schema.yaml. Otherwise "".
func SchemaEnding(file string) string {
	name := strings.ToLower(path.Base(file))
	for _, ending := range []string{".avsc", ".avdl", ".avpr", ".proto", ".schema.json", ".schema.yaml", ".schema.yml"} {
		if len(name) > len(ending) && strings.HasSuffix(name, ending) && !schemafile.IsAppleDouble(name) {
			return ending
		}
	}
	return ""
}
