package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/serve"
)

func newRegistryAddUser(a *app) *cobra.Command {
	var u serve.NewUser
	var file string
	var passwordStdin bool
	c := &cobra.Command{
		Use:   "add-user NAME",
		Short: "Add a user to the registry server's users file",
		Long: `Add a user to the registry server's users file, and print a generated token once. Clients send
it as a bearer token or as the password of basic authentication. The file keeps only hashes.

In a pattern, * stands for any text. Each right includes those before it: read, register,
write, admin.`,
		Example: `  evctl registry add-user checkout --users users.yaml --read '*' --register 'order.*'
  evctl registry add-user payments --users users.yaml --claim groups=payments --write 'payment.*'
  evctl registry add-user ops --users users.yaml --admin '*' --password-stdin
  evctl registry add-user billing.internal --users users.yaml --read '*' --certificate`,
		Args: takes(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			switch {
			case file == "":
				return usage("pass the same file to evctl registry serve", "--users is required")
			case passwordStdin && u.Certificate:
				return usage("remove one of them", "--password-stdin contradicts --certificate")
			case len(u.Claims) > 0 && (passwordStdin || u.Certificate):
				return usage("add two users", "--claim contradicts --password-stdin and --certificate")
			case passwordStdin:
				u.Password = a.stdin
			}
			u.Name = args[0]
			token, err := serve.AddUser(a.path(file), u)
			if err == nil && token != "" {
				fmt.Fprintln(a.data(), token)
			}
			return err
		},
	}
	flags := c.Flags()
	flags.StringVar(&file, "users", "", "the users `FILE`, which is created if needed")
	flags.StringArrayVar(&u.Read, "read", nil, "allow reading the subjects that match this `PATTERN`; repeatable")
	flags.StringArrayVar(&u.Register, "register", nil, "allow registering, but no deletes, for this `PATTERN`; repeatable")
	flags.StringArrayVar(&u.Write, "write", nil, "allow registering and soft deletes for this `PATTERN`; repeatable")
	flags.StringArrayVar(&u.Admin, "admin", nil, "allow configs, modes and permanent deletes for this `PATTERN`; repeatable")
	flags.BoolVar(&passwordStdin, "password-stdin", false, "read a password from standard input, and generate no token")
	flags.BoolVar(&u.Certificate, "certificate", false, "generate no token: the user has a client certificate with this name")
	flags.StringArrayVar(&u.Claims, "claim", nil, "generate no token: the user is every OIDC token with the claim `NAME=VALUE`; repeatable, and all must match")
	return c
}
