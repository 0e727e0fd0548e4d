// Package templates is internal to evctl: it holds the templates of the git hook, the
// GitHub workflows with their composite action, and the GitLab job. `evctl init` writes
// them through [Hook], [Workflow], [Nightly] and [GitLab].
//
// They are plain files, so that they can be read and linted. The package fills in the ref
// that pins evctl, and the shell functions that other jobs share with the action.
package templates

import (
	_ "embed"
	"strings"

	"github.com/evctl/evctl/internal/installer"
)

var (
	//go:embed hook/pre-commit
	hook string
	//go:embed github/evctl.yml
	workflow string
	//go:embed github/nightly.yml
	nightly string
	//go:embed gitlab/evctl.gitlab-ci.yml
	gitlab string
	//go:embed action/modules.sh
	modules string
)

// placeholder stands for the pinned ref in the files.
const placeholder = "@EVCTL_REF@"

// Hook returns a pre-commit hook for git.
func Hook() string { return hook }

// Workflow returns the GitHub workflow for pull requests; ref is the tag or
// commit of evctl that it runs.
func Workflow(ref string) string { return withRef(workflow, ref) }

// Nightly returns the GitHub workflow that checks everything every night and
// publishes the dashboard.
func Nightly(ref string) string { return withRef(nightly, ref) }

// GitLab returns the jobs to include in .gitlab-ci.yml.
func GitLab(ref string) string {
	return strings.NewReplacer("@INSTALL@", yamlBlock(installer.Function()), "@MODULES@", yamlBlock(modules)).Replace(withRef(gitlab, ref))
}

// yamlBlock indents a file of shell functions as one command of a GitLab job.
func yamlBlock(script string) string {
	const newline = "\n      "
	script = strings.TrimSpace(strings.TrimPrefix(script, "# shellcheck shell=sh"))
	return strings.NewReplacer("\n\n", newline, "\n", newline, "\t", "  ").Replace(script)
}

func withRef(text, ref string) string { return strings.ReplaceAll(text, placeholder, ref) }
