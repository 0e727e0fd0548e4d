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

// A NewUser is a user to add. With neither Password nor Certificate it gets a generated token.
type NewUser struct {
	Name               string
	Read, Write, Admin []string
	Password           io.Reader // holds one line
	Certificate        bool      // the user has only a client certificate
}

// AddUser appends a user to the users file, and returns the token if it generated one.
func AddUser(file string, u NewUser) (token string, err error) {
	entry := users.User{Read: u.Read, Write: u.Write, Admin: u.Admin}
	switch {
	case u.Password != nil:
		password, err := readPassword(u.Password)
		if err != nil {
			return "", err
		}
		if entry.Password, err = users.HashPassword(password, users.Iterations); err != nil {
			return "", err
		}
	case !u.Certificate:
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
