package adopt

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

var gitURLLine = regexp.MustCompile(`(?m)^git-url: *\S*`)

// chooseGitURL returns the address of the company's copy of evctl, or "".
func (s *Survey) chooseGitURL() (string, error) {
	configured := ""
	if doc, err := yamldoc.Parse(s.ConfigFile, discover.Read(confined.Dir(s.Root), s.ConfigFile)); err == nil {
		configured = doc.Root().Get("git-url").Text()
	}
	return pin.ChooseURL(cmp.Or(s.options.GitURL, configured))
}

// planCopy makes the jobs and hooks name the company's copy, or says how to name one.
func (s *Survey) planCopy(p *Plan) {
	if s.gitURL == "" {
		if p.Pinned {
			why := "evctl is fetched from " + pin.Upstream + "; to use your company's copy, run"
			p.Notes = append(p.Notes, Note{"evctl's address", "evctl init --git-url URL", why})
		}
		return
	}
	for i, f := range p.Files {
		p.Files[i].Text = s.redirect(f.Text)
	}
	if s.options.GitURL == "" {
		return
	}
	files := []string{workflowFile, nightlyFile, gitLabJobsFile, preCommitFile, s.hookIn(s.HooksDir)}
	for _, file := range files {
		s.planAddress(p, file, s.redirect)
	}
	refusesKey := func(file string) bool { return pin.IsEarlier(string(discover.Read(confined.Dir(s.Root), file))) }
	if s.ConfigFile != "" && !slices.ContainsFunc(files, refusesKey) {
		s.planAddress(p, s.ConfigFile, func(text string) string { return s.withGitURL(p, text) })
	}
}

func (s *Survey) redirect(text string) string { return pin.Redirect(text, s.gitURL, s.origin) }

// withGitURL sets the key in a configuration's text, or plans a note.
func (s *Survey) withGitURL(p *Plan, text string) string {
	setting := "git-url: " + s.gitURL
	if gitURLLine.MatchString(text) {
		return gitURLLine.ReplaceAllLiteralString(text, setting)
	}
	if longer, ok := insertYAML(text, setting); ok {
		return longer
	}
	p.Notes = append(p.Notes, Note{s.ConfigFile, setting, "set this key"})
	return text
}

// planAddress plans an edit of an existing file, if the edit changes the file.
func (s *Survey) planAddress(p *Plan, file string, rewrite func(string) string) {
	edit, changed := s.edited(file, func(text string) (string, bool) {
		after := rewrite(text)
		return after, after != text
	})
	if changed {
		edit.Why = "names " + s.gitURL
		p.Edits = append(p.Edits, edit)
		p.Notes = slices.DeleteFunc(p.Notes, func(n Note) bool { return n.Path == file && n.Add == "" })
	}
}

func (s *Survey) writeGitURL(b *strings.Builder) {
	if s.gitURL != "" {
		b.WriteString("# The copy of evctl that jobs and hooks use; evctl init --git-url changes it everywhere.\n")
		b.WriteString("git-url: " + s.gitURL + "\n\n")
	}
}
