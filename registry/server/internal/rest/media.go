package rest

import (
	"strconv"
	"strings"
)

const (
	typeV1          = "application/vnd.schemaregistry.v1+json"
	typeUnversioned = "application/vnd.schemaregistry+json"
	typeJSON        = "application/json"
)

// readable reports whether a request body of the content type is read as JSON.
func readable(contentType string) bool {
	name, _, _ := strings.Cut(contentType, ";")
	switch strings.ToLower(strings.TrimSpace(name)) {
	case "", typeV1, typeUnversioned, typeJSON, "application/octet-stream":
		return true
	}
	return false
}

// negotiate returns the index of the type that the Accept headers rate highest, the
// first among equals. If they accept none, the index is 0.
func negotiate(accept, types []string) (best int, ok bool) {
	if len(accept) == 0 || len(accept) == 1 && (accept[0] == "" || accept[0] == types[0]) {
		return 0, true
	}
	top := 0.0
	for i, name := range types {
		if q := quality(accept, name); q > top {
			best, top = i, q
		}
	}
	return best, top > 0
}

// quality returns the weight of the most specific range that includes an application type.
func quality(accept []string, name string) (q float64) {
	closest := 0
	for _, header := range accept {
		for item := range strings.SplitSeq(header, ",") {
			mediaRange, parameters, _ := strings.Cut(item, ";")
			specificity := 0
			switch strings.ToLower(strings.TrimSpace(mediaRange)) {
			case name:
				specificity = 3
			case "application/*":
				specificity = 2
			case "*/*", "*":
				specificity = 1
			}
			if specificity > closest {
				closest, q = specificity, weight(parameters)
			}
		}
	}
	return q
}

func weight(parameters string) float64 {
	for parameter := range strings.SplitSeq(parameters, ";") {
		if text, ok := strings.CutPrefix(strings.TrimSpace(parameter), "q="); ok {
			if q, err := strconv.ParseFloat(text, 64); err == nil {
				return q
			}
		}
	}
	return 1
}
