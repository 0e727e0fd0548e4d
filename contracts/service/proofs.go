package service

import (
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// loadProofs reads the evidence files of the tests of the running service.
func (s *Service) loadProofs() error {
	hidden.Of(s).Proofs = map[string]input.Proof{}
	for i, c := range s.Spec.Consumes {
		if err := s.loadProof(c.FullReplayTest.Evidence, "spec", "consumes", i, "fullReplayTest", "evidence"); err != nil {
			return err
		}
	}
	return s.loadProof(s.Spec.Probe.Evidence, "spec", "probe", "evidence")
}

// loadProof reads one file. A missing file is no fault: the test has not run yet.
func (s *Service) loadProof(name string, keys ...any) error {
	proofs, file := hidden.Of(s).Proofs, s.resolve(name)
	if _, loaded := proofs[name]; loaded || name == "" {
		return nil
	}
	if _, err := fs.Stat(s.fsys, file); errors.Is(err, fs.ErrNotExist) && fs.ValidPath(file) && !path.IsAbs(name) {
		s.Files = append(s.Files, file)
		return nil
	}
	proofs[name] = input.Proof{Broken: true}
	text, err := s.read(name, keys...)
	if text == nil {
		return err
	}
	doc, err := jsondoc.Parse(file, text)
	if err != nil {
		s.unreadable(err)
		return nil
	}
	var proof input.Proof
	proof.File, err = evidence.Parse(text)
	if wrong := new(evidence.FormatError); errors.As(err, &wrong) {
		s.fault(Unreadable, file, doc.PositionOf(wrong.Pointer), "not an evidence file: %s; run the test that writes it again", wrong.Message)
		return nil
	}
	for i := range proof.File.Results {
		proof.Results = append(proof.Results, doc.PositionOf(fmt.Sprintf("/results/%d", i)))
	}
	placeObservations(&proof, doc)
	proofs[name] = proof
	return nil
}
