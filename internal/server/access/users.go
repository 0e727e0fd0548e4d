package access

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/evctl/evctl/internal/server/users"
)

// reloadInterval is how often the users file is read.
const reloadInterval = time.Second

// A directory is one state of the users file.
type directory struct {
	text     []byte
	byName   map[string]*user
	byToken  map[string]*user // by hash
	byClaims []*user          // these are in neither map
}

type user struct {
	name     string
	grants   []Grant
	password *password // nil without one
	claims   map[string]string
}

func (u *user) caller() *caller { return &caller{name: u.name, grants: u.grants} }

// readDirectory returns previous, which may be nil, if the file has not changed.
func readDirectory(file string, previous *directory) (*directory, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the users file: %w", err)
	}
	if previous != nil && bytes.Equal(text, previous.text) {
		return previous, nil
	}
	entries, err := users.Parse(file, text)
	if err != nil {
		return nil, err
	}
	d := &directory{text: text, byName: map[string]*user{}, byToken: map[string]*user{}}
	for name, entry := range entries {
		u := &user{name: name, claims: entry.Claims}
		for right, patterns := range [...][]string{Read: entry.Read, Register: entry.Register, Write: entry.Write, Admin: entry.Admin} {
			for _, pattern := range patterns {
				u.grants = append(u.grants, Grant{Right(right), pattern})
			}
		}
		if len(u.claims) > 0 {
			d.byClaims = append(d.byClaims, u)
			continue
		}
		if entry.Password != "" {
			u.password = previous.password(name, entry.Password)
		}
		if entry.Token != "" {
			d.byToken[entry.Token] = u
		}
		d.byName[name] = u
	}
	return d, nil
}

// password keeps an unchanged password verified across a reload.
func (d *directory) password(name, hash string) *password {
	if d != nil {
		if u := d.byName[name]; u != nil && u.password != nil && u.password.hash == hash {
			return u.password
		}
	}
	return &password{hash: hash, turn: make(slot, 1)}
}

// Watch applies changes of the users file and of the issuer's keys until ctx ends.
// A file that is invalid changes nothing.
func (g *Guard) Watch(ctx context.Context) {
	if g.options.Users == "" {
		return
	}
	if g.issuer != nil {
		go g.issuer.watch(ctx)
	}
	ticker := time.NewTicker(reloadInterval)
	defer ticker.Stop()
	reported := ""
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		d, err := readDirectory(g.options.Users, g.users.Load())
		if err == nil {
			g.users.Store(d)
			reported = ""
		} else if err.Error() != reported {
			reported = err.Error()
			g.options.Logger.Error("the previous users stay in effect", slog.Any("error", err))
		}
	}
}
