package pullrequest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

const (
	pageSize = 100 // the most that either service returns
	maxPages = 100
)

// A Comment is evctl's comment on a request. It may not exist yet.
type Comment struct {
	request *Request
	marker  string // the invisible first line
	stored  stored
}

// stored is a comment as the services list it. GitHub fills User, and GitLab Author.
type stored struct {
	ID           int64
	Body         string
	User, Author account
}

type account struct {
	ID   int64
	Type string
}

// Find returns the comment of a name, which tells apart the projects of one repository.
func (r *Request) Find(ctx context.Context, name string) (*Comment, error) {
	digest := sha256.Sum256([]byte(name))
	c := &Comment{request: r, marker: fmt.Sprintf("<!-- evctl %x -->", digest[:6])}
	var self account
	// GitHub refuses this call for the token of a workflow or an app.
	if _, err := r.call(ctx, http.MethodGet, "/user", "", &self); err != nil && !errors.Is(err, errRefused) {
		return nil, err
	}
	for page := 1; page <= maxPages; page++ {
		var listed []stored
		header, err := r.call(ctx, http.MethodGet, fmt.Sprintf("%s?per_page=%d&page=%d", r.listPath, pageSize, page), "", &listed)
		if err != nil {
			return nil, err
		}
		for _, s := range listed {
			if strings.HasPrefix(s.Body, c.marker) && s.isBy(self) {
				c.stored = s
				return c, nil
			}
		}
		hasNext := strings.Contains(header.Get("Link"), `rel="next"`) || header.Get("X-Next-Page") != ""
		if !hasNext {
			return c, nil
		}
	}
	return nil, fmt.Errorf("the request has more than %d comments", maxPages*pageSize)
}

// isBy keeps evctl from editing a person's copy of its comment. An unknown account is a bot's.
func (s stored) isBy(self account) bool {
	if self.ID == 0 {
		return s.User.Type == "Bot"
	}
	return s.User.ID == self.ID || s.Author.ID == self.ID
}

// Exists reports whether an earlier run has written the comment.
func (c *Comment) Exists() bool { return c.stored.ID != 0 }

// Write creates the comment, or replaces its text.
func (c *Comment) Write(ctx context.Context, markdown string) (err error) {
	body := c.marker + "\n" + strings.TrimSpace(markdown)
	if !c.Exists() {
		_, err = c.request.call(ctx, http.MethodPost, c.request.listPath, body, nil)
	} else if body != c.stored.Body {
		_, err = c.request.call(ctx, c.request.updateMethod, c.path(), body, nil)
	}
	return err
}

// Delete removes the comment, if it exists.
func (c *Comment) Delete(ctx context.Context) error {
	if !c.Exists() {
		return nil
	}
	_, err := c.request.call(ctx, http.MethodDelete, c.path(), "", nil)
	return err
}

func (c *Comment) path() string { return fmt.Sprintf("%s/%d", c.request.commentPath, c.stored.ID) }
