package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/schema/discover"
)

func newConfig(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "config",
		Short:   "Work with the configuration file, evctl.yaml",
		Example: "  evctl config verify\n  evctl schema config   # its JSON Schema",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.AddCommand(&cobra.Command{
		Use:     "verify",
		Short:   "Report unknown keys and rules, missing files, and globs that match nothing",
		Example: "  evctl config verify\n  evctl config verify -c ci/evctl.yaml",
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			conf, err := a.load()
			if err != nil {
				return err
			}
			root := confined.Dir(conf.Root)
			if err := conf.Verify(ci.Rules(), root); err != nil {
				return &usageError{err: err}
			}
			warnings, err := sources.VerifyLayout(cmd.Context(), conf)
			for _, warning := range warnings {
				escape.Linef(a.stderr, "evctl: warning: %s", warning)
			}
			if err != nil {
				return &usageError{err: err}
			}
			if err := sources.VerifyTags(cmd.Context(), conf); err != nil {
				return err
			}
			if _, err := ci.Calendar(conf, root); err != nil {
				return err
			}
			if _, err := quarantine.Read(root, conf.Org.Quarantine); err != nil {
				return err
			}
			if conf.File == "" {
				fmt.Fprintln(a.stdout, "there is no evctl.yaml; the defaults apply")
				return nil
			}
			escape.Linef(a.stdout, "%s is fine", conf.File)
			return nil
		},
	})
	return c
}

// load reads the configuration that -C and -c lead to. Beside an error about a
// repository that holds nothing to check it returns the defaults.
func (a *app) load() (*config.Config, error) {
	conf, err := config.Load(a.workDir(), a.config)
	if err == nil {
		return conf, nil
	}
	mistake := &usageError{err: err}
	if errors.Is(err, fs.ErrNotExist) && a.config == "" {
		mistake.hints = []string{"-C names the directory to start in"}
	}
	return conf, mistake
}

// loadFor is load for commands that compare what they are given: files that
// stand in no repository need no configuration, and then there is none.
func (a *app) loadFor(names ...string) (*config.Config, error) {
	if a.config == "" && !slices.ContainsFunc(names, func(name string) bool { return !a.isFile(name) }) && !a.inRepository() {
		return nil, nil
	}
	conf, err := config.Load(a.workDir(), a.config)
	switch {
	case errors.Is(err, config.ErrNothing):
		return nil, nil
	case err != nil:
		return nil, &usageError{err: err}
	}
	return conf, nil
}

func (a *app) isFile(name string) bool {
	name, _ = sources.SplitMessage(a.workDir(), name)
	info, err := os.Stat(a.path(name))
	return err == nil && info.Mode().IsRegular()
}

// inRepository reports whether a configuration or a git repository is found
// from the working directory upwards.
func (a *app) inRepository() bool {
	dir, err := filepath.Abs(a.workDir())
	for err == nil {
		for _, name := range append(discover.ConfigNames(), ".git") {
			if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
				return true
			}
		}
		if dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir)
	}
	return false
}

// workDir is where the run starts.
func (a *app) workDir() string {
	if a.dir == "" {
		return "."
	}
	return a.dir
}
