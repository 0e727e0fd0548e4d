package consumers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"

	"github.com/evctl/evctl/internal/files/diskcache"
)

// errRefused is the answer to a request without the right token. GitHub and GitLab answer 404.
var errRefused = errors.New("check the address, and the token in " + TokenVariable + "; evctl check --offline skips the list")

// readAddress skips a private list that the base branch does not name yet. Otherwise the
// change that adds the address could never pass.
func (d *Declared) readAddress(ctx context.Context, s Sources, address string) error {
	trusted := slices.Contains(cmp.Or(s.Base, s.Config).Consumers, address)
	token := os.Getenv(TokenVariable)
	withheld := token != "" && !trusted
	if withheld {
		token = ""
	}
	text, err := fetch(ctx, address, token)
	if withheld && errors.Is(err, errRefused) {
		d.Unasked = append(d.Unasked, address)
		d.Notes = append(d.Notes, fmt.Sprintf("%s is not read yet: %s goes only to an address that the base branch names", address, TokenVariable))
		return nil
	}
	if err != nil {
		return fmt.Errorf("consumers: %w", err)
	}
	s.copies().Put(diskcache.KeyOf([]byte(address)), text)
	return d.readList(ctx, s, address, text)
}

func (s Sources) copies() *diskcache.Cache {
	if s.Copies == "" {
		return nil
	}
	return diskcache.Open(s.Copies, 4*MaxList)
}

func fetch(ctx context.Context, address, token string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", "application/json")
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	client := *http.DefaultClient
	client.CheckRedirect = keepTokenAtOrigin
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound:
		return nil, fmt.Errorf("%s returned %s: %w", address, response.Status, errRefused)
	default:
		return nil, fmt.Errorf("%s returned %s", address, response.Status)
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, MaxList+1))
	if err == nil && len(text) > MaxList {
		err = fmt.Errorf("over the limit of %d bytes", MaxList)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", address, err)
	}
	return text, nil
}

// keepTokenAtOrigin is stricter than net/http, which passes a token on to subdomains and other ports.
func keepTokenAtOrigin(next *http.Request, via []*http.Request) error {
	if len(via) >= 10 {
		return errors.New("stopped after 10 redirects")
	}
	if first := via[0].URL; next.URL.Scheme != first.Scheme || next.URL.Host != first.Host {
		next.Header.Del("Authorization")
	}
	return nil
}
