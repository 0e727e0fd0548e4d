package evidence

import "strings"

// An Observation is an input of the rules that a test read from the running service. Teams commit
// the file, so the text is written from what the rules read, and is never a copy of what the service holds.
type Observation struct {
	Source string   `json:"source"` // [APISource], [MetricsSource] or a [StoreSource]
	Lines  []string `json:"lines"`  // one for each line of the file, so that a finding can point at it
}

// Observe returns the observation of a text.
func Observe(source, text string) Observation {
	return Observation{source, strings.Split(strings.TrimRight(text, "\n"), "\n")}
}

// APISource names the outline of the OpenAPI document.
const APISource = "openapi"

// MetricsSource names the types and labels of the required metrics.
const MetricsSource = "metrics"

// StoreSource names the definitions of a store's tables.
func StoreSource(store string) string { return "store " + store }
