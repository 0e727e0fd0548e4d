package config

import (
	"io/fs"
	"path"
	"slices"
)

// checkFollow needs anchored paths.
func (c *Config) checkFollow() error {
	list, at := c.Org.Follow, []any{"org", "follow"}
	isFileOutside := !fs.ValidPath(list) && path.Ext(list) == ".json"
	switch {
	case list == "":
		return nil
	case !isAddress(list) && !isFileOutside: // a change could edit a file inside
		return c.errorAt(at, "org.follow must be the address of the fleet's consumers.json, or its path outside this repository")
	case !slices.Contains(c.Consumers, list):
		return c.errorAt(at, "org.follow must be an entry of consumers: add the list there")
	case len(c.Org.Approvers) == 0:
		return c.errorAt(at, "org.follow needs org.approvers, which count in the hook and with --offline: name the platform group there")
	}
	return nil
}
