package serve

import (
	"errors"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/server/users"
)

// Lengths of a password, in characters.
const (
	minPassword = 8
	maxPassword = 1024
)

// A NewUser is a user to add. Without Password, Certificate and Claims it gets a generated token.
type NewUser struct {
	Name                         string
	Read, Register, Write, Admin []string
	Claims                       []string  // each is NAME=VALUE
	Password                     io.Reader // holds one line
	Certificate                  bool      // the user has only a client certificate
}

// AddUser appends a user to the users file, and returns the token if it generated one.
func AddUser(file string, u NewUser) (token string, err error) {
	entry := users.User{Read: u.Read, Register: u.Register, Write: u.Write, Admin: u.Admin, Claims: map[string]string{}}
	for _, claim := range u.Claims {
		name, value, ok := strings.Cut(claim, "=")
		if _, repeated := entry.Claims[name]; !ok || repeated {
			return "", usage.Errorf("write NAME=VALUE, such as groups=payments, and add a user for each value", "--claim %q has no value, or repeats a name", claim)
		}
		entry.Claims[name] = value
	}
	switch {
	case u.Password != nil:
		password, err := readPassword(u.Password)
		if err != nil {
			return "", err
		}
		if entry.Password, err = users.HashPassword(password, users.Iterations); err != nil {
			return "", err
		}
	case !u.Certificate && len(u.Claims) == 0:
		token = users.NewToken()
		entry.Token = users.HashToken(token)
	}
	err = users.Add(file, u.Name, entry)
	if _, ok := errors.AsType[users.EntryError](err); ok {
		err = usage.Wrap(err, "")
	}
	return token, err
}

func readPassword(r io.Reader) (string, error) {
	text, err := io.ReadAll(io.LimitReader(r, 2*utf8.UTFMax*maxPassword))
	if err != nil {
		return "", err
	}
	password := strings.TrimRight(strings.TrimPrefix(string(text), "\ufeff"), "\r\n")
	if n := utf8.RuneCountInString(password); n < minPassword || n > maxPassword || !utf8.ValidString(password) || strings.ContainsFunc(password, unicode.IsControl) {
		return "", usage.Errorf("", "the password on standard input must be one line of %d to %d characters in UTF-8", minPassword, maxPassword)
	}
	return password, nil
}
