package validate

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/usage"
)

// ServerFlags returns the names of the flags that only configure the server.
func ServerFlags() []string {
	return []string{"allow-uid", "tls-cert", "tls-key", "tls-client-ca", "refresh", "bundle", "fetch-timeout", "require-all"}
}

// CheckFlags rejects flags that the selected mode (the default, --serve, --health or
// --fork-of) would ignore. isSet reports whether a flag was given.
func CheckFlags(isSet func(flag string) bool) error {
	streams := []string{"subject", "source", "sample", "unordered", "limit", "fail-fast", "offset", "summary", "group", "from", "to"}
	roles := []string{"as", "reader"}
	server := ServerFlags()
	inputs := []string{"proto", "message", "format", "fail-on", "fork-of", "header-converter", "inserted-headers", "sink-only-headers"}
	registries := []string{"config", "offline"}
	if !isSet("registry") {
		registries = append(registries, "fetch-timeout")
	}
	mode, ignored := "", server
	switch {
	case isSet("health"):
		mode, ignored = "health", slices.Concat(streams, inputs, roles, server, registries, []string{"serve"})
	case isSet("serve") && isSet("bundle") && slices.ContainsFunc(registries, isSet):
		mode, ignored = "bundle", registries
	case isSet("serve"):
		mode, ignored = "serve", slices.Concat(streams, inputs)
	case isSet("fork-of"):
		mode, ignored = "fork-of", slices.Concat(streams, roles, server)
	}
	i := slices.IndexFunc(ignored, isSet)
	switch {
	case i < 0:
		return nil
	case mode == "":
		return usage.Errorf("run evctl serve --help", "--%s is a flag of evctl serve", ignored[i])
	}
	return usage.Errorf("remove one of the two flags", "--%s cannot be used with --%s", ignored[i], mode)
}

// CheckServerFlags is [CheckFlags] for evctl serve, which is the mode --serve unless --health is given.
func CheckServerFlags(isSet func(flag string) bool) error {
	for _, mode := range []struct {
		flag    string
		ignored []string
	}{
		{"health", []string{"listen", "stdio", "registry", "topic", "unchecked"}},
		{"stdio", []string{"listen", "allow-uid", "tls-cert", "tls-key", "tls-client-ca"}},
	} {
		if i := slices.IndexFunc(mode.ignored, isSet); i >= 0 && isSet(mode.flag) {
			return usage.Errorf("remove one of the two flags", "--%s cannot be used with --%s", mode.ignored[i], mode.flag)
		}
	}
	return CheckFlags(func(flag string) bool {
		if flag == "serve" {
			return !isSet("health")
		}
		return isSet(flag)
	})
}

// Parse checks the values of the flags, completes Options and Service from them, and
// resolves their file names against Dir. Call it once, before Run or [Serve].
func (r *Request) Parse() (err error) {
	o, tls := &r.Options, &r.Service.TLS
	files := append([]string{r.ForkOf}, r.Args...)
	if i := slices.Index(files, "-"); i >= 0 && slices.Contains(files[i+1:], "-") {
		return usage.Errorf("use - only once", "standard input (-) can be read only once")
	}
	if o.Origin, err = envelope.ParseOrigin(r.Source); err != nil {
		return usage.Errorf("want topic or outbox", "--source: %s", err)
	}
	if o.Sample < 0 || o.Limit < 0 || o.Offset < 0 {
		return usage.Errorf("omit the flag to check all events", "--sample, --limit and --offset must not be negative")
	}
	if r.Service.FetchTimeout < 0 {
		return usage.Errorf("want a duration such as 2s", "--fetch-timeout must not be negative")
	}
	if (o.Messages.File == "") != (o.Messages.Name == "") {
		return usage.Errorf("add the missing flag", "--proto and --message must be used together")
	}
	if o.Role, err = r.role(); err != nil {
		return err
	}
	if o.Subject, err = r.subject(); err != nil {
		return err
	}
	r.Service.Role = o.Role
	if (tls.Certificate == "") != (tls.Key == "") || tls.ClientCA != "" && tls.Key == "" {
		return usage.Errorf("add the missing flag", "--tls-cert and --tls-key must be used together, and --tls-client-ca requires both")
	}
	for _, file := range []*string{&o.Messages.File, &r.Service.Bundle, &tls.Certificate, &tls.Key, &tls.ClientCA} {
		if *file != "" {
			*file = inDir(r.Dir, *file)
		}
	}
	return nil
}

func (r *Request) subject() (evctl.SchemaRef, error) {
	switch {
	case r.Subject != "" && r.Reader != "":
		return evctl.SchemaRef{}, usage.Errorf("remove one of the two flags", "--subject cannot be used with --reader")
	case !strings.Contains(r.Subject, "@"):
		return evctl.SchemaRef{Subject: r.Subject}, nil
	}
	ref, err := evctl.ParseSchemaRef(r.Subject)
	if err != nil {
		return ref, usage.Errorf("evctl registry ls lists subjects and versions", "--subject: %s", err)
	}
	return ref, nil
}

func (r *Request) role() (envelope.Role, error) {
	switch {
	case r.As != "reader" && r.Reader != "":
		return envelope.Role{}, usage.Errorf("add --as reader", "--reader requires --as reader")
	case r.As != "reader":
		return envelope.Writer(), nil
	case r.Reader == "":
		return envelope.Reader(evctl.SchemaRef{}), nil
	}
	ref, err := evctl.ParseSchemaRef(r.Reader)
	if err != nil {
		return envelope.Role{}, usage.Errorf("evctl registry ls lists subjects and versions", "--reader: %s", err)
	}
	return envelope.Reader(ref), nil
}
