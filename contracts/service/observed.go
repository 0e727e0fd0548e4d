package service

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/rfc/metrics"
	"github.com/evctl/evctl/internal/rfc/openapi"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// observed returns the newest text that a test read from a source of the running service, and the
// evidence file that holds it. The text keeps the line numbers that it has in that file.
func (s *Service) observed(source string) (file, text string, ok bool) {
	var newest *evidence.File
	proofs := hidden.Of(s).Proofs
	for _, name := range slices.Sorted(maps.Keys(proofs)) {
		p := proofs[name]
		if found, has := p.Observed[source]; has && (newest == nil || p.File.Time.After(newest.Time)) {
			newest, file, text = p.File, s.resolve(name), found
		}
	}
	return file, text, newest != nil
}

// observedAPI returns the document that the probe read from an address.
func (s *Service) observedAPI(address string) Input[*openapi.Document] {
	file, text, ok := s.observed(evidence.APISource)
	if !ok {
		return Input[*openapi.Document]{State: Outside, Why: address + " is a URL, which only evctl probe reads; run it, and name its file in probe.evidence"}
	}
	doc, err := openapi.Parse(file, []byte(text))
	if s.unreadable(err); err != nil {
		return Input[*openapi.Document]{State: Broken, Why: "the document in " + file + " cannot be read"}
	}
	return Input[*openapi.Document]{State: Present, Value: doc}
}

// observedMetrics returns the required metrics as the probe scraped them.
func (s *Service) observedMetrics() Input[[]metrics.Family] {
	file, text, ok := s.observed(evidence.MetricsSource)
	if !ok || s.Spec.Probe.Evidence == "" {
		return Input[[]metrics.Family]{State: Outside, Why: "only evctl probe reads metrics.scrape; run it and name its file in probe.evidence, or save a scrape and name it in metrics.file"}
	}
	families, err := metrics.Parse(file, []byte(text))
	if s.unreadable(err); err != nil {
		return Input[[]metrics.Family]{State: Broken, Why: "the metrics in " + file + " cannot be read"}
	}
	return Input[[]metrics.Family]{State: Present, Value: families}
}

func placeObservations(p *input.Proof, doc *jsondoc.Document) {
	p.Observed = map[string]string{}
	for i, o := range p.File.Observed {
		first := doc.PositionOf(fmt.Sprintf("/observed/%d/lines/0", i))
		p.Observed[o.Source] = strings.Repeat("\n", max(first.Line-1, 0)) + strings.Join(o.Lines, "\n")
	}
}
