package adopt

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

const fixtureReason = "test fixtures"

// minSnapshots is the number of schemas from which test folders are kept, if no other folder has one.
// A project that generates its schemas from code keeps their snapshots beside its tests.
const minSnapshots = 10

// testFolder matches the end of the path of a folder of tests. The word alone says
// nothing in a longer name, such as lab-tests or ab-test-service.
const testFolder = `(?:^|/)(` +
	`src/(?:it|jmh|test|[a-z]\w*Test)` + // source sets of Maven and Gradle
	`|[^/]+\.(?:Unit|Integration)?Tests?` + // projects of .NET
	`|(?i:(?:__)?(?:tests?|fixtures?|mocks|e2e)(?:__)?)` +
	`|(?i:(?:[^/]+[-_])?test[-_]?(?:common|data|fixtures|kit|resources|support|utils?))` +
	`|(?i:(?:[^/]+[-_])?(?:unit|integration|e2e)[-_]?tests?)` +
	`)$`

// excludeFixtures excludes the folders of tests, also those that hold no schema yet. A glob
// covers like folders, unless it would hide a schema that is no fixture.
func (p *schemaPlan) excludeFixtures(schemas []string) {
	if len(schemas) == 0 {
		return
	}
	pattern := regexp.MustCompile(testFolder)
	folders := p.testFolders(pattern, schemas)
	kept := slices.DeleteFunc(slices.Clone(schemas), func(file string) bool {
		return slices.ContainsFunc(folders, func(folder string) bool { return isWithin(file, folder) })
	})
	if len(kept) == 0 && len(schemas) >= minSnapshots {
		return
	}
	for _, folder := range folders {
		if p.layout.Excludes(folder) {
			continue
		}
		glob := fixtureGlob(folder, pattern.FindStringSubmatch(folder)[1], folders)
		if slices.ContainsFunc(kept, dir.Layout{Exclude: []string{glob}}.Excludes) {
			glob = config.Literal(folder)
		}
		p.excludeGlob(glob, fixtureReason)
	}
}

// fixtureGlob returns a glob for a folder of tests that no later package of main sources can match.
// A plain word, such as test, is therefore bound to its place.
func fixtureGlob(folder, name string, all []string) string {
	if strings.ContainsAny(name, "/.") || strings.HasPrefix(name, "__") {
		return "**/" + config.Literal(name)
	}
	projects := path.Dir(path.Dir(folder))
	isSibling := func(other string) bool {
		return other != folder && path.Base(other) == name && path.Dir(path.Dir(other)) == projects
	}
	if projects != "." && path.Base(projects) != "src" && slices.ContainsFunc(all, isSibling) {
		return path.Join(config.Literal(projects), "*", config.Literal(name))
	}
	return config.Literal(folder)
}

// testFolders returns the outermost folders that match. Below src/main a folder names
// a package, and a folder of version files names a subject.
func (p *schemaPlan) testFolders(pattern *regexp.Regexp, schemas []string) (folders []string) {
	subjects := map[string]bool{}
	for _, file := range schemas {
		if discover.NamesVersion(file) {
			subjects[path.Dir(file)] = true
		}
	}
	_ = fs.WalkDir(p.files, ".", func(folder string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || !entry.IsDir() || folder == ".":
		case pattern.MatchString(folder) && !subjects[folder]:
			folders = append(folders, folder)
			return fs.SkipDir
		case discover.ForeignFolder(folder+"/") != "", discover.IsMainSource(folder + "/"):
			return fs.SkipDir
		}
		return nil
	})
	return folders
}
