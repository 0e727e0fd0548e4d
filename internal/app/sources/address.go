package sources

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
)

// An Address names a remote registry on the command line: the URLs of a Confluent-compatible
// registry, or glue:NAME or glue:REGION/NAME. The zero value stands for the configured registry.
type Address struct {
	text   string
	remote config.Registry // only URL or Glue
}

var glueAddress = regexp.MustCompile(`^glue:(?:([a-z0-9-]+)/)?([\w$#.-]+)$`)

// ParseAddress reads the value of --registry. The error never quotes the value, which may hold a password.
func ParseAddress(text string) (Address, error) {
	if parts := glueAddress.FindStringSubmatch(text); parts != nil {
		return Address{text, config.Registry{Glue: config.Glue{Region: parts[1], Registry: parts[2]}}}, nil
	}
	a := Address{text, config.Registry{URL: text}}
	_, err := config.Parse("evctl.yaml", []byte("version: 1\nregistry:\n"+a.keys()))
	if err != nil || len(a.remote.URLs()) == 0 {
		return Address{}, usage.Errorf("want an http or https address without credentials, or glue:NAME or glue:REGION/NAME", "--registry names no valid address")
	}
	return a, nil
}

// String returns the address as the command line has it.
func (a Address) String() string { return a.text }

// keys returns the lines below registry in an evctl.yaml that name the address.
func (a Address) keys() string {
	switch glue := a.remote.Glue; {
	case glue.Region != "":
		return fmt.Sprintf("  glue: {registry: %q, region: %q}\n", glue.Registry, glue.Region)
	case glue.Registry != "":
		return fmt.Sprintf("  glue: {registry: %q}\n", glue.Registry)
	}
	return fmt.Sprintf("  url: %q\n", a.remote.URL)
}

// Replace puts the address in the place of the configured one, and returns a line that names
// the registry and its credentials. The zero value changes nothing, and returns no line.
func (a Address) Replace(c *config.Registry) (line string, _ error) {
	if a == (Address{}) {
		return "", nil
	}
	configured := *c
	c.URL, c.Glue = a.remote.URL, a.remote.Glue
	credentials := "the environment's AWS credentials"
	if c.URL == "" {
		c.Glue.Region = cmp.Or(c.Glue.Region, configured.Glue.Region)
	} else if err := checkCredentials(*c, configured.URL); err != nil {
		return "", err
	} else {
		credentials = cmp.Or(credentialNames(), "no credentials")
	}
	return fmt.Sprintf("using the registry %s with %s", a.text, credentials), nil
}

// Advise adds the address to the commands in a text, so that advice leads to the same registry.
func (a Address) Advise(text string) string {
	if a == (Address{}) {
		return text
	}
	for _, command := range []string{"evctl registry push", "evctl registry pull"} {
		text = strings.ReplaceAll(text, command, command+a.Flag())
	}
	return text
}

// Flag returns the flag that repeats the address, after a space; nothing for the zero value.
func (a Address) Flag() string {
	if a == (Address{}) {
		return ""
	}
	return " --registry " + ShellWord(a.text)
}
