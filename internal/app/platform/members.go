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
	Name    string `yaml:"-"`       // the path on its server, or the name of its folder
	Address string `yaml:"address"` // as for git clone
	Owner   string `yaml:"owner"`   // of whatever names none in the repository; may be empty
}

// A fleetList is the content of fleet.yaml.
type fleetList struct {
	Repositories []any    `yaml:"repositories"`
	Brokers      []string `yaml:"brokers"` // host:port

	entries []Member // of Repositories
}

func readList(dir string) (list fleetList, _ error) {
	text, err := confined.ReadFile(dir, filepath.Join(dir, ListFile))
	if confined.Refused(err) {
		return list, usage.Wrap(err, "")
	}
	if err != nil {
		return list, usage.Wrap(err, "evctl fleet init REPOSITORY…")
	}
	doc, err := yamldoc.Parse(ListFile, text)
	if err != nil {
		return list, err
	}
	if err := doc.Decode(&list); err != nil {
		return list, err
	}
	list.entries, err = readEntries(doc.Root().Get("repositories").Items())
	return list, err
}

// Members reads the list of repositories in a folder.
func Members(dir string) ([]Member, error) {
	list, err := readList(dir)
	if err != nil {
		return nil, err
	}
	members, err := membersOf(list.entries)
	if err != nil {
		return nil, usage.Wrap(fmt.Errorf("%s: %w", ListFile, err), "")
	}
	return members, nil
}

// readEntries returns the repositories of the list, without names. Each is an address, or a mapping.
func readEntries(items []yamldoc.Node) ([]Member, error) {
	entries := make([]Member, len(items))
	for i, item := range items {
		var into any = &entries[i].Address
		if item.IsMapping() {
			into = &entries[i]
		}
		if err := item.Decode(into); err != nil {
			return nil, err
		}
	}
	return entries, nil
}

// membersOf checks the entries, and names them.
func membersOf(entries []Member) (members []Member, _ error) {
	if len(entries) == 0 {
		return nil, errors.New("no repository is listed: add the addresses that git clone takes")
	}
	for i, entry := range entries {
		address := entry.Address
		_, name := pin.Split(address)
		switch {
		case password.InHTTP(address):
			return nil, fmt.Errorf("the address of repository %d contains credentials: put the token in EVCTL_FLEET_TOKEN", i+1)
		case address == "":
			return nil, fmt.Errorf("repository %d has no address: want one that git clone takes", i+1)
		case !filepath.IsLocal(name):
			return nil, fmt.Errorf("%q names no repository: want an address that git clone takes", address)
		case slices.ContainsFunc(members, func(m Member) bool { return strings.EqualFold(m.Name, name) }):
			return nil, fmt.Errorf("two repositories are named %s: list each once", name)
		}
		members = append(members, Member{name, address, entry.Owner})
	}
	return members, nil
}
