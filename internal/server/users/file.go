// Package users reads and extends the registry server's users file: names, hashed credentials
// and rights by subject pattern.
package users

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A User is an entry of the file. A user without a password, a token and claims needs a client certificate.
type User struct {
	Password string            `yaml:"password"` // see HashPassword
	Token    string            `yaml:"token"`    // see HashToken
	Claims   map[string]string `yaml:"claims"`   // the user is every OIDC token that has all of them
	Read     []string          `yaml:"read"`
	Register []string          `yaml:"register"`
	Write    []string          `yaml:"write"`
	Admin    []string          `yaml:"admin"`
}

// Parse returns the users by name. The error is a *yamldoc.Error that quotes no credential.
func Parse(file string, text []byte) (map[string]User, error) {
	doc, err := yamldoc.Parse(file, text)
	if err != nil {
		return nil, err
	}
	fail := func(message string, path ...any) error {
		return &yamldoc.Error{Position: doc.Position(path...), Message: message}
	}
	// The decoder quotes a scalar in a wrong place, and here that may be a password.
	users := doc.Root().Get("users")
	if doc.Root().Text() != "" || users.Text() != "" {
		return nil, fail("expected the key users with a mapping from names to users: write the file with evctl registry add-user", "users")
	}
	for _, entry := range users.Entries() {
		if !entry.Value.IsMapping() {
			return nil, fail("expected a mapping with password, token, claims, read, register, write or admin", "users", entry.Key)
		}
		if claims := entry.Value.Get("claims"); claims.Exists() && len(claims.Entries()) == 0 {
			return nil, fail("expected a mapping from claims to values, such as {groups: payments}", "users", entry.Key, "claims")
		}
	}
	var content struct {
		Users map[string]User `yaml:"users"`
	}
	if err := doc.Decode(&content); err != nil {
		return nil, err
	}
	owners := map[string]string{} // of token hashes
	for _, name := range slices.Sorted(maps.Keys(content.Users)) {
		user := content.Users[name]
		user.Password, user.Token = strings.TrimSpace(user.Password), strings.ToLower(strings.TrimSpace(user.Token))
		if key, problem := user.check(name); problem != "" {
			return nil, fail(problem, "users", name, key)
		}
		if owner, taken := owners[user.Token]; taken && user.Token != "" {
			return nil, fail(fmt.Sprintf("%q has the same token: give each user its own", owner), "users", name, "token")
		}
		owners[user.Token], content.Users[name] = name, user
	}
	return content.Users, nil
}

// check returns the first problem of an entry, and the key that has it.
func (u User) check(name string) (key, problem string) {
	if !isClean(name) {
		return "", "a user name must not be empty, start or end with a space, or contain an invisible character"
	}
	if u.Password != "" && strings.Contains(name, ":") {
		return "", "basic authentication does not allow a colon in a user name"
	}
	if _, ok := parsePasswordHash(u.Password); u.Password != "" && !ok {
		return "password", "the password is not a hash: add the user with evctl registry add-user --password-stdin"
	}
	if u.Token != "" && !isTokenHash(u.Token) {
		return "token", "the token is not a hash: add the user with evctl registry add-user"
	}
	if len(u.Claims) > 0 && u.Password+u.Token != "" {
		return "claims", "a user with claims has no password and no token: make two users"
	}
	for _, claim := range slices.Sorted(maps.Keys(u.Claims)) {
		if !isClean(claim) || !isClean(u.Claims[claim]) {
			return "claims", fmt.Sprintf("the claim %+q or its value is empty, starts or ends with a space, or contains an invisible character", claim)
		}
	}
	for _, right := range u.rights() {
		if i := slices.IndexFunc(right.patterns, func(p string) bool { return !isClean(p) }); i >= 0 {
			return right.key, fmt.Sprintf("the pattern %+q is empty, starts or ends with a space, or contains an invisible character", right.patterns[i])
		}
	}
	return "", ""
}

type right struct {
	key      string
	patterns []string
}

func (u User) rights() []right {
	return []right{{"read", u.Read}, {"register", u.Register}, {"write", u.Write}, {"admin", u.Admin}}
}

func isClean(text string) bool {
	return text != "" && text == strings.TrimSpace(text) && !strings.ContainsFunc(text, func(r rune) bool {
		return !unicode.IsPrint(r) || r == unicode.ReplacementChar
	})
}

// An EntryError means that a user cannot be added as given.
type EntryError struct{ error }

// Add appends a user to the file, which it creates if needed. The other lines stay as they are.
func Add(file, name string, user User) error {
	if _, problem := user.check(name); problem != "" {
		return EntryError{errors.New(problem)}
	}
	if len(user.Read)+len(user.Register)+len(user.Write)+len(user.Admin) == 0 {
		return EntryError{errors.New("the user would have no rights: pass --read, --register, --write or --admin")}
	}
	unlock, err := filelock.Lock(file)
	if err != nil {
		return err
	}
	defer unlock()
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return EntryError{err}
	}
	before, err := Parse(file, text)
	if err != nil {
		return err
	}
	if _, exists := before[name]; exists {
		return EntryError{fmt.Errorf("%s already has the user %q: remove that entry first, or choose another name", file, name)}
	}
	text = appendEntry(text, name, user)
	if after, err := Parse(file, text); err != nil || len(after) != len(before)+1 {
		return EntryError{fmt.Errorf("cannot append to %s: save it as UTF-8, with users as a block mapping at its end", file)}
	}
	mode := fs.FileMode(0o600)
	if info, err := os.Stat(file); err == nil {
		mode = info.Mode().Perm()
	}
	return atomicfile.Write(file, text, mode)
}

// appendEntry follows the indentation and line ends of a text that Parse accepts.
func appendEntry(text []byte, name string, user User) []byte {
	doc, _ := yamldoc.Parse("", text)
	users, indent := doc.Root().Get("users"), "  "
	if entries := users.Entries(); len(entries) > 0 {
		indent = strings.Repeat(" ", max(entries[0].Value.Position().Column-1, 1))
	}
	var entry strings.Builder
	if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		entry.WriteString("\n")
	}
	if !users.Exists() {
		entry.WriteString("users:\n")
	}
	fmt.Fprintf(&entry, "%s%s:\n", indent, quote(name))
	for _, hash := range [][2]string{{"password", user.Password}, {"token", user.Token}} {
		if hash[1] != "" {
			fmt.Fprintf(&entry, "%s  %s: %s\n", indent, hash[0], hash[1])
		}
	}
	if len(user.Claims) > 0 {
		fmt.Fprintf(&entry, "%s  claims: %s\n", indent, quote(user.Claims))
	}
	for _, right := range user.rights() {
		if len(right.patterns) > 0 {
			fmt.Fprintf(&entry, "%s  %s: %s\n", indent, right.key, quote(right.patterns))
		}
	}
	if bytes.Contains(text, []byte("\r\n")) {
		return append(text, strings.ReplaceAll(entry.String(), "\n", "\r\n")...)
	}
	return append(text, entry.String()...)
}

// quote writes strings as JSON, which is YAML.
func quote(value any) []byte {
	text, _ := json.Marshal(value)
	return text
}
