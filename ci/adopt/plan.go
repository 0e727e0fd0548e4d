package adopt

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/confined"
)

// A Plan is what to write, and what to add by hand.
type Plan struct {
	Files  []File
	Notes  []Note
	Pinned bool   // a file or a note names the ref of evctl
	Edits  []File // existing files with their new text; see [Options]
}

// A File is a file to write.
type File struct {
	Path string // relative to the root, or absolute for a hook in a git folder elsewhere
	Text string
	Mode fs.FileMode
	Why  string // one line
}

// A Note is a file that exists already, and what to add to it.
type Note struct {
	Path string
	Add  string // lines to add; empty if nothing need be done
	Why  string
}

// Plan returns what the repository lacks. Ref is the tag or commit of evctl to
// pin in workflows.
func (s *Survey) Plan(ref string) Plan {
	var p Plan
	if s.ConfigFile != "" {
		p.Notes = append(p.Notes, Note{Path: s.ConfigFile, Why: "is kept as it is"})
	} else {
		p.Files = append(p.Files, File{"evctl.yaml", pin.FitConfig(s.config(ref), ref), 0o644, "what to check, and how"})
	}
	s.planPart(&p, "--contracts", s.options.Contracts, s.planContracts)
	s.planPart(&p, "--hook", s.options.Hook, func(part *Plan) { s.planHook(part, ref) })
	s.planPart(&p, "--jobs", s.options.Jobs, func(part *Plan) { s.planPipeline(part, ref) })
	if len(s.upstream) > 0 {
		s.planUpstream(&p, ref)
	}
	p.Pinned = slices.ContainsFunc(slices.Concat(p.Files, p.Edits), func(f File) bool { return strings.Contains(f.Text, ref) }) ||
		slices.ContainsFunc(p.Notes, func(n Note) bool { return strings.Contains(n.Add, ref) })
	s.planCopy(&p)
	s.confine(&p)
	return p
}

const addLine = "exists: add this line before any exit or exec"

// offer plans a file, or a note if it exists.
func (s *Survey) offer(p *Plan, f File) {
	switch _, err := os.Stat(s.absolute(f.Path)); {
	case errors.Is(err, fs.ErrNotExist):
		p.Files = append(p.Files, f)
	default:
		p.Notes = append(p.Notes, Note{Path: f.Path, Why: "exists and is kept as it is"})
	}
}

// ask plans a note, unless the file has the step.
func (s *Survey) ask(p *Plan, n Note, step string) {
	if s.hasStep(n.Path, step) {
		n = Note{Path: n.Path, Why: "runs evctl already and is kept as it is"}
	}
	p.Notes = append(p.Notes, n)
}

// hasStep reports whether the start of a line of the file matches the pattern of a step.
func (s *Survey) hasStep(file, step string) bool {
	text, err := confined.ReadFile(s.Root, s.absolute(file))
	return err == nil && regexp.MustCompile(`(?m)^`+step).Match(text)
}

// Patterns of steps. A command in a comment or in quotes does not count.
const (
	uncommented = `[^#\n]*`
	runsEvctl   = `([^#"'\n]*[\s;&|(/])?evctl( +-\S+( +[^-\s]\S*)?)* +check\b`
	namesHook   = uncommented + `\bid: *["']?evctl(-system)?(["',}\s]|$)`
)

func (s *Survey) absolute(file string) string {
	if filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(s.Root, filepath.FromSlash(file))
}

// Write writes the planned files and edits, each whole or not at all, and returns the
// paths written. A file that appeared since the plan was made is left alone.
func (s *Survey) Write(p Plan) ([]string, error) {
	var written []string
	missing := slices.DeleteFunc(slices.Clone(p.Files), func(f File) bool { return exists(s.absolute(f.Path)) })
	for _, f := range append(missing, p.Edits...) {
		target := s.absolute(f.Path)
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return written, err
		}
		if err := atomicfile.Write(target, []byte(f.Text), f.Mode); err != nil {
			return written, fmt.Errorf("write %s: %w", f.Path, err)
		}
		written = append(written, f.Path)
	}
	return written, nil
}
