package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestServerFlagsFromTheEnvironment(t *testing.T) {
	for _, c := range []struct{ line, env, flag, want string }{
		{"serve", "TLS_CLIENT_CA=ca.pem\n", "tls-client-ca", "ca.pem"},
		{"serve", "LISTEN=", "listen", "127.0.0.1:8081"},
		{"serve --listen :1", "LISTEN=:2", "listen", ":1"},
		{"serve", "NO_AUTH=false", "no-auth", "false"},
		{"serve", "QUIET=true", "quiet", "true"},
		{"serve", "RATE_LIMIT=many", "", "$EVCTL_REGISTRY_RATE_LIMIT: invalid argument"},
		{"serve --rate-limit 1", "RATE_LIMIT=many", "rate-limit", "1"},
		{"backup", "STORE=postgres://db", "store", "postgres://db"},
		{"backup", "DATABASE=postgres://db", "database", "postgres://db"},
		{"restore --data d", "STORE=postgres://db", "store", ""},
		{"import --store postgres://db", "DATA=d", "data", "evctl-registry"},
		{"add-user", "READ=a*\r\nb c\n", "read", "[a*,b c]"},
		{"add-user --read x", "READ=*", "read", "[x]"},
	} {
		t.Run(c.line+" "+c.env, func(t *testing.T) {
			name, value, _ := strings.Cut(c.env, "=")
			t.Setenv("EVCTL_REGISTRY_"+name, value)
			cmd, args, err := silentRoot().Find(strings.Fields("registry " + c.line))
			if err != nil || cmd.ParseFlags(args) != nil {
				t.Fatal(err)
			}
			cmd.SetContext(t.Context())
			err = cmd.PersistentPreRunE(cmd, nil)
			if c.flag == "" && !strings.Contains(fmt.Sprint(err), c.want) || c.flag != "" && (err != nil || cmd.Flag(c.flag).Value.String() != c.want) {
				t.Errorf("error %v, flag %+v, want %s", err, cmd.Flag(c.flag), c.want)
			}
		})
	}
}
