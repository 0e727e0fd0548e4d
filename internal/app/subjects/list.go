// Package subjects lists the subjects of a repository for evctl registry ls, and creates a subject
// from a Go type for evctl registry new.
package subjects

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/registry/dir"
)

// A Subject is one line of the list.
type Subject struct {
	Name     string       `json:"subject"`
	Format   evctl.Format `json:"format"` // of the latest version
	Versions []int        `json:"versions"`
	Retired  []int        `json:"retired,omitempty"` // among Versions
	Mode     string       `json:"compatibility"`
	Owner    string       `json:"owner,omitempty"`
}

// List returns all subjects of a registry.
func List(ctx context.Context, conf *config.Config, registry *dir.Registry) ([]Subject, error) {
	list := []Subject{}
	for _, name := range registry.Subjects() {
		versions, err := registry.Versions(ctx, name)
		if err != nil {
			return nil, err
		}
		settings := registry.Settings(name)
		mode := conf.Mode(name)
		if settings.Mode != nil {
			mode = *settings.Mode
		}
		subject := Subject{Name: name, Versions: []int{}, Mode: mode.String(), Owner: settings.Owner}
		for _, v := range versions {
			subject.Format = v.Format
			subject.Versions = append(subject.Versions, v.Version)
			if v.Retired {
				subject.Retired = append(subject.Retired, v.Version)
			}
		}
		list = append(list, subject)
	}
	return list, nil
}

// WriteText writes the list as a table.
func WriteText(w io.Writer, list []Subject) error {
	table := wrap.NewTable(w)
	fmt.Fprintln(table, "SUBJECT\tFORMAT\tVERSIONS\tMODE\tOWNER")
	for _, s := range list {
		escape.Row(table, s.Name, s.Format, s.versionNumbers(), s.Mode, s.Owner)
	}
	return table.Flush()
}

// WriteJSON writes the list as one document.
func WriteJSON(w io.Writer, list []Subject) error {
	return output.JSON(w, struct {
		Version  int       `json:"version"`
		Subjects []Subject `json:"subjects"`
	}{1, list})
}

// versionNumbers lists the versions, with retired ones in parentheses.
func (s Subject) versionNumbers() string {
	var numbers []string
	for _, version := range s.Versions {
		number := strconv.Itoa(version)
		if slices.Contains(s.Retired, version) {
			number = "(" + number + ")"
		}
		numbers = append(numbers, number)
	}
	return strings.Join(numbers, " ")
}
