package service

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// spreadSharedIDs gives each operation what the contract declares under an id that it shares with others, and the
// failures that the evidence has under that id. The contract of the caller stays as it is.
func (s *Service) spreadSharedIDs() {
	own := *s.Contract
	own.Spec.Operations, own.Spec.Probe.Cases = openapi.Spread(s.API.Value, own.Spec.Operations), openapi.Spread(s.API.Value, own.Spec.Probe.Cases)
	s.Contract = &own
	proofs, sharers := hidden.Of(s).Proofs, openapi.Sharers(s.API.Value)
	for name, proof := range proofs {
		if proof.File == nil || proof.File.Kind != evidence.Probe {
			continue
		}
		places := proof.Results
		proof.Results = nil
		for _, from := range proof.File.Spread(sharers) {
			proof.Results = append(proof.Results, places[from])
		}
		proofs[name] = proof
	}
}

// Position is [Contract.Position], but finds an operation also under an id that it shares with others.
// The receiver is a value, as that of the released method is.
func (s Service) Position(keys ...any) evctl.Position {
	for i := 1; i < len(keys); i++ {
		name, _ := keys[i].(string)
		id := openapi.SharedID(s.API.Value, name)
		if id != "" && (keys[i-1] == "operations" || keys[i-1] == "cases") && s.Contract.Position(keys[:i+1]...) == s.Contract.Position(slices.Concat(keys[:i], []any{""})...) {
			return s.Contract.Position(slices.Concat(keys[:i], []any{id}, keys[i+1:])...) // an absent key has the position of its parent
		}
	}
	return s.Contract.Position(keys...)
}
