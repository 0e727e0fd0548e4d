package adopt

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// bufPlan is what the configuration takes from buf's.
type bufPlan struct {
	level   evctl.Level // empty if no buf.yaml has a say
	because string      // why the level was chosen
	skips   []skip
	rest    []string // settings that have no equivalent
	invalid []error
}

// A skip is a glob of .proto files that buf does not compare.
type skip struct{ glob, reason string }

// planBuf reads the buf modules that hold the Protobuf files among the schemas.
func planBuf(files fs.FS, schemas []string) bufPlan {
	var p bufPlan
	protos := slices.DeleteFunc(slices.Clone(schemas), func(file string) bool { return discover.SchemaEnding(file) != ".proto" })
	modules := p.readModules(files, protos)
	var checked []string
	var wire, json string // a reason for each level
	for _, file := range protos {
		comparing, skips := modulesFor(files, modules, file)
		if len(comparing) == 0 && len(skips) > 0 {
			p.skips = append(p.skips, skips[0], skip{config.Literal(file), skips[0].reason})
			continue
		}
		checked = append(checked, file)
		if len(comparing) == 0 {
			json = cmp.Or(json, "no valid buf.yaml covers "+file)
		}
		for _, m := range comparing {
			if m.Breaking.Level() == evctl.Wire {
				wire = cmp.Or(wire, m.File+" protects only the binary encoding")
			} else {
				json = cmp.Or(json, m.File+" protects JSON names"+strings.TrimSuffix(" in "+m.Root, " in ."))
			}
			p.note(m)
		}
	}
	p.chooseLevel(wire, json, len(modules) > 0)
	p.chooseSkips(modules, checked)
	return p
}

// readModules returns the modules that a valid buf.yaml above the files configures.
func (p *bufPlan) readModules(files fs.FS, protos []string) []discover.BufModule {
	var modules []discover.BufModule
	for _, folder := range discover.FoldersAbove(protos) {
		buf := discover.ReadBuf(files, folder)
		modules = append(modules, slices.DeleteFunc(buf.Modules, func(m discover.BufModule) bool { return m.File == "" })...)
		for _, err := range buf.Errors {
			p.invalid = append(p.invalid, err)
		}
	}
	return modules
}

func (p *bufPlan) note(m discover.BufModule) {
	for _, setting := range m.Breaking.Rest() {
		if !slices.Contains(p.rest, setting) {
			p.rest = append(p.rest, setting)
		}
	}
}

// chooseLevel takes the stricter level, since the configuration has one for all files.
func (p *bufPlan) chooseLevel(wire, json string, hasModules bool) {
	switch {
	case json != "" && wire != "":
		p.level, p.because = evctl.WireJSON, "the stricter of two: "+json
	case json != "" && hasModules:
		p.level, p.because = evctl.WireJSON, json
	case wire != "":
		p.level, p.because = evctl.Wire, wire
	}
}

// chooseSkips adds the paths that match no file yet, and drops the globs that would hide
// a file that is checked. Each skipped file is listed after its glob for that case.
func (p *bufPlan) chooseSkips(modules []discover.BufModule, checked []string) {
	var listed []skip
	for _, m := range modules {
		listed = append(listed, listedSkips(m)...)
		if m.Breaking.IgnoreUnstable {
			listed = append(listed, unstableSkip(m))
		}
	}
	hides := map[string]bool{}
	p.skips = slices.DeleteFunc(append(listed, p.skips...), func(s skip) bool {
		if _, known := hides[s.glob]; !known {
			hides[s.glob] = slices.ContainsFunc(checked, s.matches)
		}
		return hides[s.glob]
	})
}

func (s skip) matches(file string) bool { return doublestar.MatchUnvalidated(s.glob, file) }

// modulesFor returns the modules that compare a file, and why the others that hold it do not.
func modulesFor(files fs.FS, modules []discover.BufModule, file string) (comparing []discover.BufModule, skips []skip) {
	for _, m := range modules {
		if !isWithin(file, m.Root) {
			continue
		}
		listed := listedSkips(m)
		outside := outsideIncludes(m, file)
		switch at := slices.IndexFunc(listed, func(s skip) bool { return s.matches(file) }); {
		case at >= 0:
			skips = append(skips, listed[at])
		case outside != "":
			skips = append(skips, skip{protosAt(outside), "not included by " + m.File})
		case bool(m.Breaking.IgnoreUnstable) && isUnstable(files, file):
			skips = append(skips, unstableSkip(m))
		default:
			comparing = append(comparing, m)
		}
	}
	return comparing, skips
}

// listedSkips returns the excluded and the ignored paths of a module. Buf drops those outside it.
func listedSkips(m discover.BufModule) []skip {
	var skips []skip
	add := func(verb string, paths []string) {
		for _, p := range paths {
			if isWithin(p, m.Root) {
				skips = append(skips, skip{protosAt(p), verb + " by " + m.File})
			}
		}
	}
	add("excluded", m.Excludes)
	add("ignored", m.Breaking.Ignored())
	return skips
}

// outsideIncludes returns the widest path around a file that has none of a module's
// includes, or "" if the file is included.
func outsideIncludes(m discover.BufModule, file string) string {
	if len(m.Includes) == 0 || slices.ContainsFunc(m.Includes, func(folder string) bool { return isWithin(file, folder) }) {
		return ""
	}
	leadsToInclude := func(folder string) bool {
		return folder == m.Root || slices.ContainsFunc(m.Includes, func(include string) bool { return isWithin(include, folder) })
	}
	for !leadsToInclude(path.Dir(file)) {
		file = path.Dir(file)
	}
	return file
}

// unstableSkip matches the folders that buf's style gives to unstable packages.
func unstableSkip(m discover.BufModule) skip {
	return skip{path.Join(config.Literal(m.Root), "**/v*[0-9]{alpha,beta,test}*/*.proto"), "unstable packages, ignored by " + m.File}
}

// isUnstable reports whether a file's package ends in a version such as v1alpha1, v2p1beta or v1test.
func isUnstable(files fs.FS, file string) bool {
	_, text, _ := schemafile.Decode(file, discover.Read(files, file))
	name := protobuf.Package(text)
	return regexp.MustCompile(`\.v[1-9]\d*(test\w*|(p[1-9]\d*)?(alpha|beta)([1-9]\d*)?)$`).MatchString(name)
}

// protosAt returns the glob of a file, or of the Protobuf files in a folder: buf says
// nothing about the other schemas there.
func protosAt(p string) string {
	if path.Ext(p) == ".proto" {
		return config.Literal(p)
	}
	return path.Join(config.Literal(p), "**/*.proto")
}

func isWithin(file, folder string) bool {
	return folder == "." || file == folder || strings.HasPrefix(file, folder+"/")
}

// lines says what was taken from buf's configuration, apart from the skips, and what was not.
func (p bufPlan) lines() []string {
	var lines []string
	if p.level != "" {
		lines = append(lines, fmt.Sprintf("Protobuf level %s (%s)", p.level, p.because))
	}
	if len(p.rest) > 0 {
		lines = append(lines, "not taken from buf.yaml: "+strings.Join(p.rest, "; ")+" (evctl stops what breaks events; buf can go on guarding generated code)")
	}
	return lines
}
