package confluent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl"
)

// codeNotPermitted is the 422 of a registry that is read-only: it says nothing of the schema.
const codeNotPermitted = 42205

// Register makes a schema a version of s.Subject, and returns the registry's number for
// it, or the reason why the registry refuses it. A schema that the subject has already
// keeps its number, so the call may be repeated. s.Refs holds the direct references, by
// the registry's version numbers. For a new subject, mode is its compatibility mode;
// otherwise it is nil.
func (r *Registry) Register(ctx context.Context, s *evctl.Schema, mode *evctl.Mode) (version int, refusal string, err error) {
	theirs, err := r.theirs(s.Subject)
	if err != nil {
		return 0, "", err
	}
	if mode != nil {
		if err := r.setMode(ctx, s.Subject, theirs, *mode); err != nil {
			return 0, "", err
		}
	}
	body := sr.Schema{Schema: string(s.Text)}
	if err := body.Type.UnmarshalText([]byte(strings.ToUpper(string(s.Format)))); err != nil {
		return 0, "", err
	}
	for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
		subject, err := r.theirs(s.Refs[name].Subject)
		if err != nil {
			return 0, "", err
		}
		body.References = append(body.References, sr.SchemaReference{Name: name, Subject: subject, Version: s.Refs[name].Version})
	}
	var registered answer
	path := "/subjects/" + url.PathEscape(theirs)
	err = r.client.Do(ctx, http.MethodPost, path+"/versions", body, &registered)
	if said, ok := errors.AsType[*sr.ResponseError](err); ok && isRefusal(said) {
		return 0, fmt.Sprintf("HTTP %d: %s", said.StatusCode, messageOf(said)), nil
	}
	if err == nil && registered.Version < 1 { // before Confluent Platform 8 the answer is the id alone
		err = r.client.Do(ctx, http.MethodPost, path, body, &registered)
	}
	if err == nil && registered.Version < 1 {
		err = errors.New("the response names no version")
	}
	return registered.Version, "", r.wrapWrite(ctx, "register a version of "+theirs, err)
}

func isRefusal(said *sr.ResponseError) bool {
	return said.StatusCode == http.StatusConflict || said.StatusCode == http.StatusUnprocessableEntity && said.ErrorCode != codeNotPermitted
}

// setMode writes nothing if the registry's default is the mode already.
func (r *Registry) setMode(ctx context.Context, subject, theirs string, mode evctl.Mode) error {
	if current, word, err := r.Mode(ctx, subject); err == nil && current == mode || err != nil && word == "" {
		return err
	}
	body := map[string]string{"compatibility": strings.Replace(mode.String(), "_ALL", "_TRANSITIVE", 1)}
	err := r.client.Do(ctx, http.MethodPut, "/config/"+url.PathEscape(theirs), body, &struct{}{})
	return r.wrapWrite(ctx, "set the compatibility mode of "+theirs, err)
}

func (r *Registry) wrapWrite(ctx context.Context, what string, cause error) error {
	err := r.wrap(ctx, what, cause)
	if own, ok := errors.AsType[*Error](err); ok && isStatus(cause, http.StatusForbidden) {
		own.Hint = "use credentials that have write permission"
	}
	return err
}
