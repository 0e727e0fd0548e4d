package resolve

import (
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/evctl/evctl"
)

// The addresses of a file at a git host. The groups are the repository's name, the git ref and the file.
var (
	rawHostURL = regexp.MustCompile(`^raw\.[^/]+/[^/]+/([^/]+)/(?:refs/heads/)?([^/]+)/(.+)$`)
	rawPathURL = regexp.MustCompile(`^[^/]+/.+?/([^/]+)/(?:-/)?(?:raw|blob)/(?:refs/heads/|branch/)?([^/]+)/(.+)$`)
)

// fixedRef matches a commit or a release, whose files no change can edit.
var fixedRef = regexp.MustCompile(`^[0-9a-f]{7,}$|^v?[0-9]+$|[0-9]\.[0-9]`)

// PathOfURL returns the path that a URL names on a branch of this repository, or "". The file
// need not exist. The owner is not compared, so that a fork gets the same answer. A repository
// that has no hosted remote may have any name.
func (r *Resolver) PathOfURL(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	parts := rawHostURL.FindStringSubmatch(u.Host + u.Path)
	if parts == nil {
		parts = rawPathURL.FindStringSubmatch(u.Host + u.Path)
	}
	if parts == nil {
		return ""
	}
	repository, ref, file := parts[1], parts[2], parts[3]
	if fixedRef.MatchString(ref) || !r.mayBeNamed(repository) {
		return ""
	}
	return file
}

func (r *Resolver) mayBeNamed(repository string) bool {
	if r.Remote == nil {
		return true
	}
	remote := r.Remote()
	isHosted := strings.Index(remote, ":") > len("C") && !strings.HasPrefix(remote, "file:")
	name := strings.TrimSuffix(path.Base(remote), ".git")
	return !isHosted || strings.EqualFold(name, repository)
}

// byURL returns the file of the repository that a URL names, or nil. The roots do not confine
// a URL, which would be allowed to lead outside the repository.
func (c *closure) byURL(from *evctl.Schema, address string) *evctl.Schema {
	for _, file := range []string{c.resolver.PathOfURL(address), pathBesideID(from, address)} {
		if !fs.ValidPath(file) {
			continue
		}
		if target, err := c.load(file); err == nil {
			return target
		}
	}
	return nil
}

// pathBesideID returns the path of a URL, or "". An $id that ends like its document's path tells
// the address under which a folder is served.
func pathBesideID(from *evctl.Schema, address string) string {
	for _, id := range jsonIDs(from) {
		site, folder := id, from.File
		for strings.HasPrefix(site, "http") && strings.HasSuffix(site, "/"+path.Base(folder)) {
			site, _ = split(site)
			folder = path.Dir(folder)
		}
		if rest, isBelow := strings.CutPrefix(address, site+"/"); isBelow && site != id {
			return path.Join(folder, rest)
		}
	}
	return ""
}
