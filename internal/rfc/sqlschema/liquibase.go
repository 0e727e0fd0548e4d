package sqlschema

import (
	"encoding/xml"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// endChangesets puts a semicolon before each changeset of a formatted SQL changelog, because
// the last statement of a changeset needs none. Every statement keeps its line and column.
func endChangesets(text string) string {
	if !regexp.MustCompile(`(?i)\A\W*--\s*liquibase\s+formatted\s+sql`).MatchString(text) {
		return text
	}
	return regexp.MustCompile(`(?im)^[ \t]*--[ \t]*changeset\s`).ReplaceAllString(text, ";$0")
}

// An include is an entry of a Liquibase changelog that names a file, or a folder in Path.
type include struct {
	File     string `yaml:"file" xml:"file,attr"`
	Path     string `yaml:"path" xml:"path,attr"`
	Relative bool   `yaml:"relativeToChangelogFile" xml:"relativeToChangelogFile,attr"`
}

// FollowsChangelog reports whether the files are SQL, and one Liquibase changelog that does nothing but include them.
func FollowsChangelog(fsys fs.FS, files []string) bool { return liquibase(fsys, files) != nil }

// liquibase returns such a changelog, then the files that it includes. For any other folder it returns nil.
func liquibase(fsys fs.FS, files []string) []string {
	others := slices.DeleteFunc(slices.Clone(files), isSQL)
	if len(others) != 1 {
		return nil
	}
	changelog := others[0]
	text, err := read(fsys, changelog)
	if err != nil || !strings.Contains(text, "databaseChangeLog") {
		return nil
	}
	parse := yamlIncludes
	if strings.EqualFold(path.Ext(changelog), ".xml") {
		parse = xmlIncludes
	}
	ordered := []string{changelog}
	for _, entry := range parse(text) {
		included := entry.resolve(path.Dir(changelog), files)
		if len(included) == 0 {
			return nil
		}
		for _, file := range included {
			if !slices.Contains(ordered, file) {
				ordered = append(ordered, file)
			}
		}
	}
	if len(ordered) == 1 {
		return nil
	}
	return ordered
}

// resolve returns the included files by name. The root of the class path is not known, so each folder above the changelog is tried.
func (in include) resolve(folder string, files []string) []string {
	target := path.Join(folder, strings.TrimPrefix(in.File+in.Path, "classpath:"))
	found := slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return file != target && !strings.HasPrefix(file, target+"/")
	})
	if len(found) == 0 && !in.Relative && folder != path.Dir(folder) {
		return in.resolve(path.Dir(folder), files)
	}
	slices.Sort(found)
	return found
}

// yamlIncludes also reads JSON. It returns nil if the changelog has any other entry or key, such as a context.
func yamlIncludes(text string) (includes []include) {
	var changelog struct {
		Entries []map[string]include `yaml:"databaseChangeLog"`
	}
	if yamldoc.Decode("", []byte(text), &changelog) != nil {
		return nil
	}
	for _, entry := range changelog.Entries {
		for kind, in := range entry {
			if len(entry) > 1 || !in.isValid(kind) {
				return nil
			}
			includes = append(includes, in)
		}
	}
	return includes
}

// xmlIncludes returns nil if the changelog has any other element or attribute.
func xmlIncludes(text string) (includes []include) {
	var changelog struct {
		Context string `xml:"context,attr"`
		Filter  string `xml:"contextFilter,attr"`
		Entries []struct {
			XMLName xml.Name
			include
			Others []xml.Attr `xml:",any,attr"`
		} `xml:",any"`
	}
	if xml.Unmarshal([]byte(text), &changelog) != nil || changelog.Context+changelog.Filter != "" {
		return nil
	}
	for _, entry := range changelog.Entries {
		if len(entry.Others) > 0 || !entry.isValid(entry.XMLName.Local) {
			return nil
		}
		includes = append(includes, entry.include)
	}
	return includes
}

func (in include) isValid(kind string) bool {
	return kind == "include" && in.File != "" || kind == "includeAll" && in.Path != ""
}
