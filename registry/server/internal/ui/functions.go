package ui

import (
	"cmp"
	"fmt"
	"html/template"
	"net/url"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/server/inspect"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// maxItems bounds each list of findings, changes or references on a page.
const maxItems = 200

// maxWitness bounds each part of a witness or of a field, in characters.
const maxWitness = 4000

func functions() template.FuncMap {
	return template.FuncMap{
		"link":     link,
		"text":     escape.Lines,
		"count":    text.Count,
		"tone":     tone,
		"language": language,
		"witness":  witness,
		"date":     func(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04 UTC") },
		"findings": first[evctl.Finding],
		"changes":  first[inspect.Change],
		"entries":  first[catalog.Entry],
		"matches":  first[match],
		"clip":     func(s string) string { return escape.Lines(text.Clip(s, maxWitness)) },
		"omitted":  func(n int) int { return max(n-maxItems, 0) },
	}
}

func first[T any](list []T) []T { return list[:min(len(list), maxItems)] }

// link returns the relative address of a page. Names go into the query, where no character is
// special; a path would lose ".." and "//". Zero values are left out.
func link(page string, pairs ...any) string {
	query := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		if value := pairs[i+1]; value != "" && value != 0 && value != false {
			query.Set(fmt.Sprint(pairs[i]), fmt.Sprint(value))
		}
	}
	if len(query) == 0 {
		return page
	}
	return page + "?" + query.Encode()
}

// tone returns the colour class of a verdict or a severity.
func tone(value any) string {
	switch value {
	case evctl.Compatible:
		return "good"
	case evctl.Incompatible, evctl.Invalid, evctl.Error:
		return "bad"
	case evctl.Undecided, evctl.Warning:
		return "warn"
	}
	return "note"
}

func language(schemaType string) string {
	switch schemaType {
	case "JSON":
		return "JSON Schema"
	case "PROTOBUF":
		return "Protobuf"
	}
	return "Avro"
}

type labelled struct{ Label, Text string }

// witness returns the parts that a witness has.
func witness(w *evctl.Witness) (parts []labelled) {
	if w == nil {
		return nil
	}
	label, event := "Witness", cmp.Or(string(w.Value), string(w.Datum), w.Written)
	if w.Unverified {
		label = "Witness, unverified"
	}
	read := cmp.Or(string(w.Projected), w.Read)
	if read == event {
		read = ""
	}
	for _, part := range []labelled{{label, event}, {"Bytes", w.Hex}, {"Read as", read}, {"Refused at", w.At}, {"Error", w.Error}} {
		if part.Text != "" {
			parts = append(parts, labelled{part.Label, text.Clip(part.Text, maxWitness)})
		}
	}
	return parts
}
