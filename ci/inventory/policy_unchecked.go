package inventory

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/adopt"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// uncheckedFiles returns the schema files that evctl init would cover today, and the configuration does not.
func (s *source) uncheckedFiles(ctx context.Context) (files []string, _ error) {
	fresh, err := freshConfig(ctx, s.repo.Root())
	if err != nil {
		return nil, err
	}
	wanted, err := dir.Open(s.files, sources.Layout(fresh))
	if err != nil {
		return nil, err
	}
	checked, err := dir.Open(s.files, sources.Layout(s.config))
	if err != nil {
		return nil, err
	}
	found, err := discover.ScanWithMain(git.WithoutIgnored(ctx, s.repo.Root(), s.files))
	for _, file := range slices.Concat(found.Schemas, found.Numbered, found.Others) {
		want, _ := wanted.Role(file)
		is, _ := checked.Role(file)
		isLeftOut := want == dir.Member && is == dir.Unclaimed
		if isLeftOut && discover.OwnName(file) == "" && s.governs(file) {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	return files, err
}

// freshConfig returns the configuration that evctl init would write if the repository had none.
func freshConfig(ctx context.Context, root string) (*config.Config, error) {
	survey, err := adopt.LookWith(ctx, root, adopt.Options{NoContracts: true})
	if err != nil {
		return nil, err
	}
	survey.ConfigFile = ""
	for _, file := range survey.Plan("main").Files {
		if file.Path == "evctl.yaml" {
			return config.Parse(file.Path, []byte(file.Text))
		}
	}
	return nil, errors.New("evctl init can write no evctl.yaml here")
}

// governs reports whether the source's configuration is the nearest one above a file.
func (s *source) governs(file string) bool {
	for folder := path.Dir(file); folder != s.config.Dir(); folder = path.Dir(folder) {
		hasConfig := slices.ContainsFunc(discover.ConfigNames(), func(name string) bool {
			_, err := fs.Stat(s.files, path.Join(folder, name))
			return err == nil
		})
		if hasConfig || folder == "." {
			return false
		}
	}
	return true
}
