package users

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestErrorsHaveAPlaceAndNoSecret(t *testing.T) {
	token := "    token: " + HashToken("t") + "\n"
	for text, want := range map[string]string{
		"users:\n  a:\n    password: hunter22\n":       "u.yaml:3:5: the password is not a hash",
		"users:\n  a:\n    token: hunter22\n":          "u.yaml:3:5: the token is not a hash",
		"users:\n  a: hunter22\n":                      "u.yaml:2:3: expected a mapping",
		"users: hunter22\n":                            "u.yaml:1:1: expected the key users",
		"ops:hunter22\n":                               "u.yaml:1:1: expected the key users",
		"users:\n  a:\n    Read: [x]\n":                "u.yaml:3:5: unknown key",
		"users:\n  a:\n    read: [\"x \"]\n":           "u.yaml:3:5: the pattern",
		"users:\n  a\u200b:\n    read: [x]\n":          "u.yaml:2:3: a user name",
		"users:\n  a:\n    claims: {}\n":               "u.yaml:3:5: expected a mapping from claims",
		"users:\n  a:\n    claims:\n":                  "u.yaml:3:5: expected a mapping from claims",
		"users:\n  a:\n    claims: {sub: }\n":          "u.yaml:3:",
		"users:\n  a:\n    claims: {sub: x}\n" + token: "u.yaml:3:5: a user with claims has no password",
		"users:\n  a: {}\n  a: {}\n":                   "u.yaml:3:3: ",
		"users:\n  a:\n" + token + "  b:\n" + token:    `u.yaml:5:5: "a" has the same token`,
	} {
		if _, err := Parse("u.yaml", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "hunter22") {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestAddKeepsTheOtherLines(t *testing.T) {
	user := User{Token: HashToken("t"), Read: []string{"*", `a"b: #c`}}
	for _, text := range []string{"", "# comment", "users:\n", "\ufeffusers:\r\n    old: {read: [x]} # why\r\n", "users:\n  old:\n    read:\n    - x"} {
		file := filepath.Join(t.TempDir(), "u.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		added := Add(file, "spiffe://x/new", user)
		after, _ := os.ReadFile(file)
		users, err := Parse(file, after)
		if added != nil || err != nil || !strings.HasPrefix(string(after), text) || !reflect.DeepEqual(users["spiffe://x/new"], user) {
			t.Errorf("%q: %v, %v\n%s", text, added, err, after)
		}
		if Add(file, "spiffe://x/new", user) == nil {
			t.Errorf("%q: a user was added twice", text)
		}
	}
}

func TestAddLeavesAFileThatItCannotExtend(t *testing.T) {
	const text = "users: {old: {read: [x]}}\n"
	file := filepath.Join(t.TempDir(), "u.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	err := Add(file, "new", User{Read: []string{"x"}})
	if after, _ := os.ReadFile(file); err == nil || string(after) != text {
		t.Errorf("%v\n%s", err, after)
	}
}

// The hash is the first 32 bytes of a test vector of RFC 7914, section 11.
func TestPasswordHash(t *testing.T) {
	const hash = "pbkdf2-sha256:1:73616c74:55ac046e56e3089fec1691c22544b605f94185216dde0465e68b9d57c20dacbc"
	if !VerifyPassword(hash, "passwd") || VerifyPassword(hash, "Passwd") || VerifyPassword("", "") {
		t.Error("want only passwd to match")
	}
}
