package sources

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
)

// An Admin words the shell commands with which an administrator changes one subject of a
// remote registry. evctl never runs them.
type Admin interface {
	// SetMode sets the compatibility mode. AWS Glue then compares from the latest version on.
	SetMode(evctl.Mode) string
	// Delete deletes a version, by the registry's number.
	Delete(version int) string
	// Restore returns the strictest mode up to was that takes later versions after a break.
	Restore(was evctl.Mode) evctl.Mode
}

// AdminOf returns the commands for a subject, which is given by the registry's own name.
// A remote registry must be configured.
func AdminOf(c config.Registry, name string) Admin { return backendOf(c).admin(c, name) }

// Checkpoint returns the oldest version that a transitive mode compares with, or 0 for the first.
func Checkpoint(ctx context.Context, remote Remote, subject string) (int, error) {
	if c, ok := remote.(glueClient); ok {
		return c.Checkpoint(ctx, subject)
	}
	return 0, nil
}

type confluentAdmin struct{ curl, base, name string }

// admin names the variables that hold credentials, never their values.
func (confluentBackend) admin(c config.Registry, name string) Admin {
	curl := "curl -fsS"
	for _, o := range []struct{ variables, option string }{
		{"USER", `-u "$EVCTL_REGISTRY_USER:$EVCTL_REGISTRY_PASSWORD"`},
		{"TOKEN OAUTH_URL", `-H "Authorization: Bearer $EVCTL_REGISTRY_TOKEN"`},
		{"LOGICAL_CLUSTER", `-H "target-sr-cluster: $EVCTL_REGISTRY_LOGICAL_CLUSTER"`},
		{"IDENTITY_POOL", `-H "Confluent-Identity-Pool-Id: $EVCTL_REGISTRY_IDENTITY_POOL"`},
		{"CA", `--cacert "$EVCTL_REGISTRY_CA"`},
		{"CERT", `--cert "$EVCTL_REGISTRY_CERT" --key "$EVCTL_REGISTRY_KEY"`},
	} {
		if slices.ContainsFunc(strings.Fields(o.variables), func(name string) bool { return os.Getenv("EVCTL_REGISTRY_"+name) != "" }) {
			curl += " " + o.option
		}
	}
	base := ""
	if u, err := url.Parse(c.URLs()[0]); err == nil {
		base = u.Scheme + "://" + u.Host + strings.TrimSuffix(u.EscapedPath(), "/")
	}
	if c.Context != "" && !strings.Contains(base, "/contexts/") {
		base += "/contexts/" + url.PathEscape(c.Context)
	}
	return confluentAdmin{curl, base, strings.ReplaceAll(url.PathEscape(name), "+", "%2B")} // Karapace reads a plain + as a space
}

func (a confluentAdmin) SetMode(mode evctl.Mode) string {
	return fmt.Sprintf(`%s -X PUT -H 'Content-Type: application/json' -d '{"compatibility":"%s"}' %s`,
		a.curl, strings.Replace(mode.String(), "_ALL", "_TRANSITIVE", 1), ShellWord(a.base+"/config/"+a.name))
}

func (a confluentAdmin) Delete(version int) string {
	return a.curl + " -X DELETE " + ShellWord(fmt.Sprintf("%s/subjects/%s/versions/%d", a.base, a.name, version))
}

func (confluentAdmin) Restore(was evctl.Mode) evctl.Mode {
	was.All = false
	return was
}

// A glueAdmin is the options of the AWS CLI that name a schema.
type glueAdmin string

func (glueBackend) admin(c config.Registry, name string) Admin {
	options := "--schema-id " + ShellWord("RegistryName="+cmp.Or(c.Glue.Registry, c.Name)+",SchemaName="+name)
	if c.Glue.Region != "" {
		options += " --region " + ShellWord(c.Glue.Region)
	}
	return glueAdmin(options)
}

func (a glueAdmin) SetMode(mode evctl.Mode) string {
	return fmt.Sprintf("aws glue update-schema %s --compatibility %s --schema-version-number LatestVersion=true", a, mode)
}

func (a glueAdmin) Delete(version int) string {
	return fmt.Sprintf("aws glue delete-schema-versions %s --versions %d", a, version)
}

func (glueAdmin) Restore(was evctl.Mode) evctl.Mode { return was }

// ShellWord quotes text for a POSIX shell, if it needs quotes.
func ShellWord(text string) string {
	if strings.Trim(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0123456789-_./:,=%@") == "" {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
