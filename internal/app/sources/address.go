package sources

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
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
	_, err := config.Parse("evctl.yaml", fmt.Appendf(nil, "version: 1\nregistry:\n  url: %q\n", text))
	if err != nil || len(a.remote.URLs()) == 0 {
		return Address{}, usage.Errorf("want an http or https address without credentials, or glue:NAME or glue:REGION/NAME", "--registry names no valid address")
	}
	return a, nil
}

// String returns the address as the command line has it.
func (a Address) String() string { return a.text }

// AddressOf returns the address of a configured remote registry.
func AddressOf(c config.Registry) Address {
	if c.URL != "" {
		return Address{text: c.URL, remote: config.Registry{URL: c.URL}}
	}
	glue := config.Glue{Registry: cmp.Or(c.Glue.Registry, c.Name), Region: c.Glue.Region}
	return Address{text: "glue:" + path.Join(glue.Region, glue.Registry), remote: config.Registry{Glue: glue}}
}

// Registry returns the settings that name the address.
func (a Address) Registry() config.Registry { return a.remote }

// Matches reports whether two addresses share a URL, or name one Glue registry. A missing region matches any.
func (a Address) Matches(b Address) bool {
	if x, y := a.remote.Glue, b.remote.Glue; x.Registry != "" {
		return x.Registry == y.Registry && (x.Region == y.Region || x.Region == "" || y.Region == "")
	}
	return slices.ContainsFunc(a.remote.URLs(), func(x string) bool {
		return slices.ContainsFunc(b.remote.URLs(), func(y string) bool {
			return strings.EqualFold(strings.TrimRight(x, "/"), strings.TrimRight(y, "/"))
		})
	})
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
