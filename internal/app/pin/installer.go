package pin

import (
	_ "embed"
	"strings"
)

// The GitHub action reads this file by its path.
//
//go:embed install.sh
var installer string

// Installer returns the shell function install_evctl, with which each job gets the pinned evctl.
func Installer() string {
	return strings.TrimSpace(strings.TrimPrefix(installer, "# shellcheck shell=sh"))
}
