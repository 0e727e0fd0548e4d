package inventory

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/dashboard"
)

// Earlier reads JSON reports for [dashboard.Dashboard.AddTrend]. A folder stands for its JSON files.
// Of the options it uses Dir.
func Earlier(sources []string, o Options) (reports []dashboard.Dashboard, err error) {
	for _, source := range sources {
		names := []string{source}
		if entries, err := os.ReadDir(o.path(source)); err == nil {
			names = nil
			for _, e := range entries {
				if !e.IsDir() && strings.HasSuffix(e.Name(), ".json") {
					names = append(names, filepath.Join(source, e.Name()))
				}
			}
		}
		for _, name := range names {
			d, err := readRun(name, o.path(name))
			if err != nil {
				return nil, err
			}
			if d.Day == "" {
				return nil, &ci.UsageError{Err: fmt.Errorf("%s has no day, so it has no place in the trend", name), Hint: "--earlier takes the output of evctl report -f json"}
			}
			reports = append(reports, dashboard.Dashboard{Day: d.Day, Repositories: d.Repositories, Services: d.Services, Trend: d.Trend, History: d.History})
		}
	}
	return reports, nil
}
