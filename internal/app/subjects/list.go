// Package subjects lists the subjects of a repository for evctl registry ls.
package subjects

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/registry/dir"
)

// WriteList writes a table of all subjects with their versions, compatibility
// mode and owner.
func WriteList(ctx context.Context, w io.Writer, conf *config.Config, registry *dir.Registry) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SUBJECT\tFORMAT\tVERSIONS\tMODE\tOWNER")
	for _, name := range registry.Subjects() {
		versions, err := registry.Versions(ctx, name)
		if err != nil {
			return err
		}
		settings := registry.Settings(name)
		mode := conf.Mode(name)
		if settings.Mode != nil {
			mode = *settings.Mode
		}
		escape.Row(table, name, latestFormat(versions), versionNumbers(versions), mode, settings.Owner)
	}
	return table.Flush()
}

func latestFormat(versions []*evctl.Schema) evctl.Format {
	if len(versions) == 0 {
		return ""
	}
	return versions[len(versions)-1].Format
}

// versionNumbers lists the versions, with retired ones in parentheses.
func versionNumbers(versions []*evctl.Schema) string {
	var numbers []string
	for _, v := range versions {
		number := strconv.Itoa(v.Version)
		if v.Retired {
			number = "(" + number + ")"
		}
		numbers = append(numbers, number)
	}
	return strings.Join(numbers, " ")
}
