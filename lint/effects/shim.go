package effects

import "github.com/evctl/evctl/lint/catalog"

type errorTracker = walker

type libraries struct {
	*summarizer
	catalog *catalog.Catalog
	drivers map[string]bool
}
