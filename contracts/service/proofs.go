package service

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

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
	proof.Outdated = s.outdated(file, proof.File)
	proofs[name] = proof
	return nil
}

// outdated says why evidence is not about the service's present source, or returns "".
func (s *Service) outdated(file string, f *evidence.File) string {
	folder := path.Dir(s.File)
	if f.Folder != "" {
		folder = path.Join(path.Dir(file), f.Folder)
	}
	needed := []string{s.File}
	for _, name := range slices.Sorted(maps.Keys(s.Spec.Stores)) {
		if migrations := s.Spec.Stores[name].Migrations; migrations != "" {
			needed = append(needed, s.resolve(migrations))
		}
	}
	for _, name := range needed {
		if !fs.ValidPath(folder) || folder != "." && !strings.HasPrefix(name+"/", folder+"/") {
			return fmt.Sprintf("covers the folder %s, want one in the repository that holds %s", folder, name)
		}
	}
	switch source, err := evidence.Digest(s.fsys, folder); {
	case err != nil:
		return fmt.Sprintf("cannot be compared with the source (%v)", err)
	case source != f.Source:
		return "is stale: the code or the migrations have changed"
	}
	return ""
}
