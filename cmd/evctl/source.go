package main

import (
	"context"
	"os"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/sources"
)

// locate sets how a style reads files for excerpts (from the git index if staged)
// and prints their paths (relative to the working directory).
func (a *app) locate(style *report.Style, conf *config.Config, staged bool) {
	if conf == nil {
		style.Source = func(file string) ([]byte, error) { return os.ReadFile(a.path(file)) }
		return
	}
	style.Source = func(file string) ([]byte, error) {
		return sources.ReadFile(context.Background(), conf.Root, file, staged)
	}
	style.Path = sources.RelativeTo(a.workDir(), conf.Root)
}
