package adopt

import (
	"slices"

	"github.com/evctl/evctl/internal/schema/discover"
)

const fixtureReason = "test fixtures"

// minSnapshots is the number of schemas from which test folders are kept, if no other folder has one.
// A project that generates its schemas from code keeps their snapshots beside its tests.
const minSnapshots = 10

// excludeFixtures excludes the folders of tests that hold schemas. The search skips later ones.
func (p *schemaPlan) excludeFixtures(schemas []string) {
	fixtures := slices.DeleteFunc(slices.Clone(schemas), func(file string) bool { return discover.TestFolder(file) == "" })
	if len(fixtures) < max(len(schemas), minSnapshots) {
		for _, file := range fixtures {
			p.exclude(discover.TestFolder(file), fixtureReason)
		}
	}
}
