package ui

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/server/inspect"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

type eventCheck struct {
	Subject, Version, Encoding, Text string // the form's fields
	Framed                           bool
	Result                           *inspect.Validation
	Schema                           *catalog.Entry // the version that the event was checked against
	Faults                           []fault
}

// A fault is a finding with its place in the pasted text, if that is JSON.
type fault struct {
	evctl.Finding
	Excerpt *excerpt
}

func (s *site) event(r *http.Request, v *view) error {
	ctx := r.Context()
	c := &eventCheck{
		Subject: r.Form.Get("subject"), Version: r.Form.Get("version"), Encoding: r.Form.Get("encoding"),
		Text: pasted(r, "event"), Framed: r.Form.Get("framed") == "true",
	}
	v.Data = c
	schemas := source{s, catalog.DefaultContext}
	event := inspect.Event{Semantics: s.Semantics}
	if c.Subject != "" {
		versions, err := s.named(ctx, c.Subject)
		if err != nil {
			return err
		}
		i, err := pick(versions, c.Version)
		if err != nil {
			return err
		}
		v.Subject, event.Schema.Version = versions[i].Subject, versions[i].Version
		schemas.context, event.Schema.Subject = catalog.Split(v.Subject)
		if r.Method != http.MethodPost && versions[i].Type != "JSON" {
			c.Encoding = "hex"
		}
	}
	if r.Method != http.MethodPost {
		return nil
	}
	var binary bool
	var err error
	if event.Data, binary, err = decode(c.Text, c.Encoding); err != nil {
		return err
	}
	event.Framed, event.Source, event.ByID = c.Framed && binary, schemas, schemas.byID
	var result inspect.Validation
	if err := s.run(ctx, func(ctx context.Context) (err error) { result, err = s.Tools.Validate(ctx, event); return err }); err != nil {
		return err
	}
	c.Result = &result
	if ref := result.Schema; ref.Subject != "" && ref.Version > 0 {
		if versions, err := schemas.history(ctx, ref.Subject); err == nil {
			if i, err := index(versions, ref.Version); err == nil {
				c.Schema = &versions[i]
			}
		}
	}
	for _, f := range first(result.Findings) {
		located := fault{Finding: f}
		if !binary && f.Position.Line > 0 {
			located.Excerpt = newExcerpt(lineAt(c.Text, f.Position.Line), f.Position)
		}
		c.Faults = append(c.Faults, located)
	}
	return nil
}

func lineAt(text string, number int) (line string) {
	for range number {
		line, text, _ = strings.Cut(text, "\n")
	}
	return line
}

// decode returns the bytes that a text stands for. White space in hex and base64 is ignored.
func decode(text, encoding string) (data []byte, binary bool, err error) {
	digits := strings.NewReplacer(" ", "", "\t", "", "\n", "").Replace(text)
	switch {
	case digits == "":
		return nil, false, catalog.Errorf(http.StatusUnprocessableEntity, "Paste an event.")
	case encoding == "hex":
		data, err = hex.DecodeString(digits)
	case encoding == "base64":
		data, err = base64.RawStdEncoding.DecodeString(strings.TrimRight(digits, "="))
	default:
		return []byte(text), false, nil
	}
	if err != nil {
		return nil, true, catalog.Errorf(http.StatusUnprocessableEntity, "The event is not %s (%v). Choose the encoding that it has.", encoding, err)
	}
	return data, true, nil
}
