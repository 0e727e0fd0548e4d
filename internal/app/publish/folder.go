package publish

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

const settingsName = "subject.yaml"

// A folder is the files that a pull adds to a subject, or replaces: subject.yaml.
type folder struct {
	name     string
	files    []file
	versions int
	summary  string
}

type file struct {
	name    string
	text    []byte
	replace bool
}

func (p *puller) folderOf(ctx context.Context, s *pulled) (folder, error) {
	f := folder{name: s.name, versions: len(s.added)}
	name := p.local.SettingsPosition(s.name, "mode").File
	if discover.OwnName(name) != settingsName {
		name = path.Join(p.root(), s.name, settingsName)
	}
	before, err := confined.ReadFile(p.cfg.Root, filepath.Join(p.cfg.Root, filepath.FromSlash(name)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) { // writeFolders names a file in the way
		return f, err
	}
	settings := string(before)
	var changes []string
	for _, v := range s.added {
		f.files = append(f.files, file{name: strconv.Itoa(v.Version) + v.Format.Ext(), text: readable(v)})
	}
	if len(s.added) > 0 {
		changes = append(changes, countVersions(len(s.added)))
	}
	mode := modeOf(p.cfg, p.local, s.name)
	if s.mode != nil && (*s.mode != mode || len(before) == 0 && len(s.added) == len(s.versions)) {
		mode, settings = *s.mode, setKey(settings, "mode", s.mode.String())
		changes = append(changes, "mode "+mode.String())
	}
	if p.needsName(ctx, s) {
		settings = setKey(settings, "remote-name", strconv.Quote(s.theirs))
		changes = append(changes, "remote name "+s.theirs)
	}
	for _, gap := range s.gaps(p.local.Settings(s.name)) {
		settings = addEntry(settings, "gaps", gap.String(), "- ")
		changes = append(changes, "gap "+gap.String())
	}
	for _, v := range s.added {
		if pins, _ := p.pins(v); len(pins) > 0 {
			settings = addEntry(settings, "references", fmt.Sprintf("%d: [%s]", v.Version, strings.Join(pins, ", ")), "")
		}
	}
	broken, err := p.brokenVersions(ctx, s, mode)
	if err != nil {
		return f, err
	}
	if len(broken) > 0 {
		list := strings.ReplaceAll(fmt.Sprint(broken), " ", ", ")
		evidence := fmt.Sprintf("the registry had accepted version %d of %s before it was pulled", lastNumber(s.added), s.theirs)
		settings = addEntry(settings, "retired", fmt.Sprintf("{versions: %s, reason: %q, evidence: %q}", list, "a later version is incompatible", evidence), "- ")
		changes = append(changes, "retired "+list+", which the latest version breaks")
	}
	if settings != string(before) {
		if _, err := yamldoc.Parse(name, []byte(settings)); err != nil {
			return f, usage.Errorf("correct the file, or write it in block style", "cannot add to %s: %v", name, err)
		}
		f.files = append(f.files, file{path.Base(name), []byte(settings), true})
	}
	f.summary = strings.Join(changes, ", ")
	return f, nil
}

// pins returns the entries of references in subject.yaml for a version, or else a version
// that it refers to and that the repository will not have.
func (p *puller) pins(v *evctl.Schema) (pins []string, missing *evctl.Schema) {
	for _, name := range slices.Sorted(maps.Keys(v.Refs)) {
		ref := v.Refs[name]
		target := p.subjects[ref.Subject]
		if target == nil || target.numbers[ref.Version] == 0 {
			return nil, ref
		}
		pins = append(pins, strconv.Quote(fmt.Sprintf("%s=%s@%d", name, target.name, target.numbers[ref.Version])))
	}
	return pins, nil
}

// brokenVersions returns the local numbers of the versions that an added latest version
// is incompatible with. The registry accepted it under an earlier mode or other rules;
// unless they are retired, no check of the subject could pass again.
func (p *puller) brokenVersions(ctx context.Context, s *pulled, mode evctl.Mode) (broken []int, err error) {
	if len(s.added) == 0 {
		return nil, nil
	}
	settings := p.local.Settings(s.name)
	settings.Mode = &mode
	q := decide.NewQuestion(p.cfg, s.name, settings)
	q.New = s.added[len(s.added)-1]
	decider := compat.New()
	for _, old := range slices.Backward(s.versions) {
		number := s.numbers[old.Version]
		if number == 0 || old.Version >= q.New.Version || settings.IsRetired(number) {
			continue
		}
		q.Old = []*evctl.Schema{old}
		answer, err := q.Ask(ctx, decider)
		if err != nil {
			return nil, err
		}
		if answer.Verdict == evctl.Incompatible && decide.HasError(answer.Findings) {
			broken = append(broken, number)
		} else if !mode.All {
			break
		}
	}
	slices.Sort(broken)
	return slices.Compact(broken), nil
}

// readable returns a version's text as a file that a review can show: registries
// store JSON on one line.
func readable(v *evctl.Schema) []byte {
	text := bytes.TrimSpace(v.Text)
	var indented bytes.Buffer
	if v.Format != evctl.Protobuf && !bytes.Contains(text, []byte("\n")) && json.Indent(&indented, text, "", "  ") == nil {
		text = indented.Bytes()
	}
	return slices.Concat(text, []byte("\n"))
}
