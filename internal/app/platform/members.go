// Package platform reads and writes the platform group's repository: the list of the fleet's
// repositories, the nightly job, and its reports. Package ci/inventory checks the fleet.
//
// If a repository has several evctl.yaml files, the reports list each project like a repository,
// such as acme/shop:services/orders. The root is checked with the defaults if the repository has no
// evctl.yaml, or has a contract outside all projects.
package platform

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/internal/text/password"
)

// The files that the platform group edits.
const (
	ListFile   = "fleet.yaml"
	PolicyFile = "platform.yaml"
)

// A Member is one repository of the fleet.
type Member struct {
	Name    string // the path on its server, or the name of its folder
	Address string // as for git clone
}

// Members reads the list of repositories in a folder.
func Members(dir string) ([]Member, error) {
	text, err := confined.ReadFile(dir, filepath.Join(dir, ListFile))
	if confined.Refused(err) {
		return nil, usage.Wrap(err, "")
	}
	if err != nil {
		return nil, usage.Wrap(err, "evctl fleet init REPOSITORY…")
	}
	var list struct {
		Repositories []string `yaml:"repositories"`
	}
	if err := yamldoc.Decode(ListFile, text, &list); err != nil {
		return nil, err
	}
	members, err := membersOf(list.Repositories)
	if err != nil {
		return nil, usage.Wrap(fmt.Errorf("%s: %w", ListFile, err), "")
	}
	return members, nil
}

func membersOf(addresses []string) (members []Member, _ error) {
	if len(addresses) == 0 {
		return nil, errors.New("no repository is listed: add the addresses that git clone takes")
	}
	for i, address := range addresses {
		_, name := pin.Split(address)
		switch {
		case password.InHTTP(address):
			return nil, fmt.Errorf("the address of repository %d contains credentials: put the token in EVCTL_FLEET_TOKEN", i+1)
		case address == "" || !filepath.IsLocal(name):
			return nil, fmt.Errorf("%q names no repository: want an address that git clone takes", address)
		case slices.ContainsFunc(members, func(m Member) bool { return strings.EqualFold(m.Name, name) }):
			return nil, fmt.Errorf("two repositories are named %s: list each once", name)
		}
		members = append(members, Member{name, address})
	}
	return members, nil
}
