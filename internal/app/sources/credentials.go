package sources

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
)

// credentialsFor is the variable with the URLs of the registry that the credentials belong to.
const credentialsFor = "EVCTL_REGISTRY_CREDENTIALS_FOR"

// credentialNames lists the variables that hold credentials for a Confluent-compatible registry.
func credentialNames() string {
	var names []string
	for _, suffix := range []string{"USER", "PASSWORD", "TOKEN", "OAUTH_CLIENT_SECRET", "CERT"} {
		if name := "EVCTL_REGISTRY_" + suffix; os.Getenv(name) != "" {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// checkCredentials refuses a registry that would get the credentials of another. They belong
// to the URLs in [credentialsFor], or else to the configured URLs, if there are any.
func checkCredentials(c config.Registry, configured string) error {
	owner := config.Registry{URL: cmp.Or(os.Getenv(credentialsFor), configured)}
	names := credentialNames()
	if names == "" || owner.URL == "" {
		return nil
	}
	for _, address := range c.URLs() {
		isSame := func(other string) bool { return strings.TrimRight(other, "/") == strings.TrimRight(address, "/") }
		if !slices.ContainsFunc(owner.URLs(), isSame) {
			return usage.Errorf("set that registry's credentials and "+credentialsFor+"="+ShellWord(c.URL)+", or unset "+names,
				"the credentials in %s belong to another registry than %s", names, address)
		}
	}
	return nil
}
