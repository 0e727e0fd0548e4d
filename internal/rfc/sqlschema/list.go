package sqlschema

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// List returns the migrations below a folder, or a single file, in the order in which their tool
// applies them. It leaves out only the files that are known not to run.
func List(fsys fs.FS, root string) ([]string, error) {
	var files []string
	inert := regexp.MustCompile(`(?i)^/(.*/)?(\.|__pycache__/|meta/[^/]*\.json$|(readme|license|makefile|dockerfile)$)|` +
		`(\.(md|txt|rst|adoc|png|jpg|svg|pdf|csv|sum|lock|toml|conf|ini|hcl|mako)|_test\.go)$`)
	err := fs.WalkDir(fsys, root, func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !inert.MatchString("/"+below(root, file)) && !isPlainGo(fsys, file) {
			files = append(files, file)
		}
		return err
	})
	included := liquibase(fsys, files)
	switch plan := slices.IndexFunc(files, func(file string) bool { return path.Base(file) == sqitchPlan }); {
	case err != nil:
		return nil, err
	case plan >= 0:
		return sqitch(fsys, files[plan])
	case included != nil:
		return included, nil
	case usesFlyway(files):
		return flyway(files), nil
	}
	return numbered(root, files), nil
}

// below returns the path of a file from a folder on, or its name if it is the root itself.
func below(root, file string) string {
	if file == root {
		return path.Base(file)
	}
	return strings.TrimPrefix(file, root+"/")
}

func isSQL(file string) bool {
	return slices.Contains([]string{".sql", ".psql", ".pgsql", ".ddl"}, strings.ToLower(path.Ext(file)))
}

// AllSQL reports whether there are migrations, and all of them are SQL.
func AllSQL(files []string) bool {
	return len(files) > 0 && !slices.ContainsFunc(files, func(file string) bool { return !isSQL(file) && path.Base(file) != sqitchPlan })
}

// isPlainGo reports whether a file is Go code without a version or a definition, as that which embeds the folder.
func isPlainGo(fsys fs.FS, file string) bool {
	if path.Ext(file) != ".go" || regexp.MustCompile(`^[vV]?\d`).MatchString(path.Base(file)) {
		return false
	}
	text, err := read(fsys, file)
	return err == nil && !changesSchema(text)
}

// versionOf returns the numbers in a text, in a form that sorts.
func versionOf(text string) (version []string) {
	for _, number := range strings.FieldsFunc(text, func(r rune) bool { return r < '0' || r > '9' }) {
		version = append(version, fmt.Sprintf("%30s", strings.TrimLeft(number, "0")))
	}
	return version
}

func sortBy(files []string, keys map[string][]string) []string {
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(slices.Compare(keys[a], keys[b]), cmp.Compare(a, b)) })
	return files
}

// downFile matches the lower-case name of a down migration.
const downFile = `(^|[./])(down|undo|rollback)(\.[^/]*)?\.sql$`

// numbered returns the migrations by version, then those without a version by name. It leaves out
// a folder of down migrations, and a file that is named as the reverse of another.
func numbered(root string, files []string) (up []string) {
	number := regexp.MustCompile(`(?:^|/)v?\d+(?:[.-]\d+)*`)
	folder, down := regexp.MustCompile(`(^|/)(down|undo|rollback|revert)/`), regexp.MustCompile(downFile)
	paired := regexp.MustCompile(`^(.*?)([./_-]?)(?:down|undo|rollback)(\.[^/]*)?\.sql$`)
	forward := regexp.MustCompile(`\.(up|do)(\.[^/]*)?\.sql$`)
	version := func(name string) []string { return versionOf(strings.Join(number.FindAllString(name, -1), " ")) }
	stems, forwards, versions := map[string]bool{}, map[string]bool{}, map[string][]string{}
	for _, file := range files {
		name := strings.ToLower(below(root, file))
		stems[strings.TrimSuffix(name, path.Ext(name))] = true
		if forward.MatchString(name) && version(name) != nil {
			forwards[strings.Join(version(name), "")] = true
		}
	}
	for _, file := range files {
		name := strings.ToLower(below(root, file))
		m := paired.FindStringSubmatch(name)
		reverses := m != nil && (stems[m[1]+m[2]+"up"+m[3]] || m[2] != "" && stems[m[1]+m[3]])
		if reverses || folder.MatchString(name) || down.MatchString(name) && forwards[strings.Join(version(name), "")] {
			continue
		}
		if up, versions[file] = append(up, file), version(name); versions[file] == nil {
			versions[file] = []string{"last"}
		}
	}
	return sortBy(up, versions)
}

const sqitchPlan = "sqitch.plan"

// sqitch returns a plan and its deploy scripts. A change that was reworked has its earlier
// scripts under the next tag.
func sqitch(fsys fs.FS, plan string) ([]string, error) {
	text, err := read(fsys, plan)
	var files []string
	later, tag := map[string]bool{}, ""
	for _, line := range slices.Backward(strings.Split(text, "\n")) {
		switch words := strings.Fields(strings.TrimLeft(line, " \t+")); {
		case len(words) == 0 || strings.ContainsAny(words[0][:1], "%#"):
		case words[0][0] == '@':
			tag = words[0]
		default:
			script := words[0]
			if later[script] {
				script += tag
			}
			files, later[words[0]] = append(files, path.Join(path.Dir(plan), "deploy", script+".sql")), true
		}
	}
	files = append(files, plan)
	slices.Reverse(files)
	return files, err
}

const (
	flywayVersioned = `^([VBU])(\d+(?:[._]\d+)*)(?:__|\.sql$)`
	flywayCallback  = `^((?:before|after|create)[A-Z][A-Za-z]*)(?:__|\.sql$)`
)

func usesFlyway(files []string) bool {
	name := regexp.MustCompile(`^[VB]\d[\d._]*__`)
	return slices.ContainsFunc(files, func(file string) bool { return name.MatchString(path.Base(file)) })
}

// flyway returns what migrate applies to an empty database, and last the files of other names.
func flyway(files []string) []string {
	versioned, callback := regexp.MustCompile(flywayVersioned), regexp.MustCompile(flywayCallback)
	before := []string{"afterConnect", "createSchema", "beforeCreateSchema", "beforeValidate", "afterValidate", "beforeMigrate", "beforeEachMigrate"}
	after := []string{"afterEachMigrate", "beforeRepeatables", "afterVersioned", "afterMigrateApplied", "afterMigrate"}
	keys, baseline := map[string][]string{}, ""
	for _, file := range files {
		name := path.Base(file)
		switch version, event := versioned.FindStringSubmatch(name), callback.FindStringSubmatch(name); {
		case version != nil && version[1] != "U":
			keys[file] = append([]string{"2"}, versionOf(version[2])...)
			if version[1] == "B" && slices.Compare(keys[file], keys[baseline]) > 0 {
				baseline = file
			}
		case event != nil && slices.Contains(before, event[1]):
			keys[file] = []string{"1"}
		case event != nil && slices.Contains(after, event[1]):
			keys[file] = []string{"4"}
		case version == nil && event == nil:
			keys[file] = []string{"3", name}
		}
	}
	return sortBy(slices.DeleteFunc(files, func(file string) bool {
		return keys[file] == nil || file != baseline && keys[file][0] == "2" && slices.Compare(keys[file], keys[baseline]) <= 0
	}), keys)
}
