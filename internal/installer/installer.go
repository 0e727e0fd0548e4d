// Package installer holds the script that installs evctl in the GitHub action, the GitLab jobs and the fleet.
package installer

import (
	_ "embed"
	"strings"
)

// The GitHub action reads this file by its path.
//
//go:embed install.sh
var script string

// Function returns the shell function install_evctl, with which each job gets the pinned evctl.
func Function() string {
	return strings.TrimSpace(strings.TrimPrefix(script, "# shellcheck shell=sh"))
}
