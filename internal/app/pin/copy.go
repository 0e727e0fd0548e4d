package pin

import (
	"cmp"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/evctl/evctl/internal/app/usage"
)

// Upstream is the address of evctl in the templates.
const Upstream = "https://github.com/evctl/evctl"

// plainAddress matches an address that has no password, and needs no quotes in a shell or in YAML.
var plainAddress = regexp.MustCompile(`^((https?|git|file|ssh)://|(ssh://)?\w[\w.-]*@|/)[\w.~/:+%-]*[\w/]$`)

// ChooseURL returns the address of the company's copy of evctl: the one that the user named,
// else the one in the environment, else "".
func ChooseURL(named string) (string, error) {
	address := cmp.Or(named, os.Getenv("EVCTL_GIT_URL"))
	if address == "" || plainAddress.MatchString(address) {
		return address, nil
	}
	setting := "git-url"
	if named == "" {
		setting = "EVCTL_GIT_URL"
	}
	const want = "want an address such as https://git.example.com/tools/evctl, or an absolute path, without credentials or spaces"
	return "", usage.Errorf(want, "%s: the value is no plain git address", setting) // the value may hold a token
}

// Split returns the server of a git address, if it has one, and the repository's name.
func Split(address string) (host, name string) {
	address = strings.TrimSuffix(strings.TrimRight(address, "/"), ".git")
	if strings.Contains(address, "@") && !strings.Contains(address, "://") {
		address = "ssh://" + strings.Replace(address, ":", "/", 1) // git@host:owner/name
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return "", filepath.Base(address)
	}
	host = u.Hostname()
	if strings.HasPrefix(u.Scheme, "http") { // only this port is that of the server's pages too
		host = u.Host
	}
	return host, strings.Trim(u.Path, "/")
}

// addressPlaces match an address in the GitLab jobs, fleet.sh, the git hook and the entry for
// pre-commit. Two groups hold the text around the address.
var addressPlaces = []*regexp.Regexp{
	regexp.MustCompile(`(EVCTL_GIT_URL: )[^$\s]\S*(\s)`),
	regexp.MustCompile(`(EVCTL_GIT_URL:=)\S+(\}")`),
	regexp.MustCompile(`(your CI runs, from )\S+(")`),
	regexp.MustCompile(`(repo: )\S+(\s+rev: .*\s+hooks:\s+- id: evctl(?:-system)?\s)`),
}

// The two ways in which a GitHub workflow gets the action. The groups hold the indentation and the ref.
var (
	sharedAction = regexp.MustCompile(`( *(?:- )?)uses: \S+/ci/templates/action@(\S+)`)
	clonedAction = regexp.MustCompile(`( *- )run: rm -rf \.git/evctl .* checkout -q (\S+)\s+- uses: \./\.git/evctl/ci/templates/action`)
	firstKey     = regexp.MustCompile(`( *- )uses: \S+/ci/templates/action@(\S+)`) // a step can be put before this one
)

// Redirect returns a job or hook that gets evctl from an address of [ChooseURL]. Origin is
// the address of the repository that has the job.
func Redirect(text, address, origin string) string {
	if address == "" {
		return text
	}
	for _, place := range addressPlaces {
		text = place.ReplaceAllString(text, "${1}"+address+"${2}")
	}
	host, name := Split(address)
	shared := "${1}uses: " + name + "/ci/templates/action@${2}"
	text = clonedAction.ReplaceAllString(text, shared)
	server, _ := Split(origin)
	isOnServer := host == cmp.Or(server, "github.com") && strings.Count(name, "/") == 1
	if isOnServer {
		return sharedAction.ReplaceAllString(text, shared)
	}
	// GitHub would look for OWNER/NAME on its own server. The clone is in .git, where no check reads it.
	clone := "rm -rf .git/evctl && git clone -q " + address + " .git/evctl && git -C .git/evctl checkout -q ${2}"
	return firstKey.ReplaceAllString(text, "${1}run: "+clone+"\n${1}uses: ./.git/evctl/ci/templates/action")
}
