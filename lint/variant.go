package lint

import (
	"go/build"
	"go/build/constraint"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/load"
)

// Limits of the search for other builds. Files beyond them are listed as Unbuilt.
const (
	maxVariants = 8 // this many builds are analysed besides the default build
	maxTags     = 8 // this many tags of a file's constraint are tried in every combination
)

// platforms returns a pair for each GOOS and each GOARCH, the common ones first.
func platforms() []string {
	return strings.Fields(`linux/amd64 darwin/arm64 windows/amd64 linux/arm64 darwin/amd64 windows/arm64 freebsd/amd64
		js/wasm wasip1/wasm linux/386 windows/386 linux/arm openbsd/amd64 netbsd/amd64 dragonfly/amd64 solaris/amd64
		illumos/amd64 aix/ppc64 plan9/amd64 android/arm64 ios/arm64 linux/ppc64le linux/riscv64 linux/s390x linux/loong64
		linux/mips linux/mipsle linux/mips64 linux/mips64le`)
}

// A variant is one choice of platform, cgo and build tags. It describes either the default build,
// or a further build that includes files which the default build excludes.
type variant struct {
	goos, goarch string
	cgo          bool
	tags         []string
	files        []string // the absolute names of the excluded files that this variant was chosen for
}

// defaultBuild returns the build that the loader uses. As in the go command, o.Tags override the tags of GOFLAGS.
func (o Options) defaultBuild() variant {
	v := variant{goos: build.Default.GOOS, goarch: build.Default.GOARCH, cgo: true, tags: o.Tags}
	flags := os.Getenv("GOFLAGS")
	for _, setting := range o.Env {
		switch name, value, _ := strings.Cut(setting, "="); name {
		case "GOOS":
			v.goos = value
		case "GOARCH":
			v.goarch = value
		case "GOFLAGS":
			flags = value
		}
	}
	for flag := range strings.FieldsSeq(flags) {
		if tags, ok := strings.CutPrefix(strings.TrimLeft(flag, "-"), "tags="); ok && len(o.Tags) == 0 {
			v.tags = strings.Split(tags, ",")
		}
	}
	return v
}

// includes reports whether the build includes a file, by the file's name and its build constraint.
func (v variant) includes(s source) bool {
	header := "package p\n"
	if s.constraint != nil {
		header = "//go:build " + s.constraint.String() + "\n\n" + header
	}
	c := build.Default
	c.GOOS, c.GOARCH, c.CgoEnabled, c.BuildTags = v.goos, v.goarch, v.cgo, v.tags
	c.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(header)), nil }
	ok, _ := c.MatchFile(filepath.Split(s.name)) // reads the header above in place of the file; an error counts as no match
	return ok
}

// config adapts the loader's configuration to the variant. The cache keys do not depend on the tags,
// so a package with the same files and imports as in another build is not analysed again.
func (v variant) config(c load.Config) load.Config {
	c.Tags = append(slices.Clone(v.tags), "evctl_variant") // never empty, so it overrides the tags of GOFLAGS
	c.Env = append(slices.Clone(c.Env), "GOOS="+v.goos, "GOARCH="+v.goarch)
	if !v.cgo {
		c.Env = append(c.Env, "CGO_ENABLED=0")
	}
	return c
}

// variants returns builds that together include the files which the default build
// excludes, and the places of the files that none includes.
func (o Options) variants(sources []source) (out []variant, skipped []Place) {
	base := o.defaultBuild()
	for _, s := range sources {
		isAnalysable := !s.test && !s.generated
		if !isAnalysable || base.includes(s) || !s.hasCalls() {
			continue
		}
		if i := slices.IndexFunc(out, func(v variant) bool { return v.includes(s) }); i >= 0 {
			out[i].files = append(out[i].files, s.name)
			continue
		}
		switch v, ok := base.nearest(s); {
		case !ok:
			skipped = append(skipped, o.place(Unbuilt, s.name, "its build constraint excludes it from every build"))
		case len(out) == maxVariants:
			skipped = append(skipped, o.place(Unbuilt, s.name, "the module has too many builds; select this file's with GOOS, GOARCH and GOFLAGS=-tags=…"))
		default:
			out = append(out, v)
		}
	}
	return out, skipped
}

// nearest returns a build that includes the file, on the same platform if possible.
func (v variant) nearest(s source) (variant, bool) {
	tags := slices.Compact(slices.Sorted(slices.Values(customTags(s.constraint))))
	tags = tags[:min(len(tags), maxTags)]
	// The build keeps its tags that the constraint does not mention. The mentioned tags are tried in every combination.
	kept := slices.DeleteFunc(slices.Clone(v.tags), func(tag string) bool { return slices.Contains(tags, tag) })
	combinations := tagCombinations(tags)
	for _, platform := range append([]string{v.goos + "/" + v.goarch}, platforms()...) {
		goos, goarch, _ := strings.Cut(platform, "/")
		for _, cgo := range []bool{true, false} {
			for _, chosen := range combinations {
				next := variant{goos: goos, goarch: goarch, cgo: cgo, tags: append(slices.Clone(kept), chosen...), files: []string{s.name}}
				if next.includes(s) {
					return next, true
				}
			}
		}
	}
	return variant{}, false
}

// tagCombinations returns every subset of some tags. For a and b, the order is {}, {a}, {b}, {a, b}.
func tagCombinations(tags []string) [][]string {
	subsets := [][]string{nil}
	for _, tag := range tags {
		var withTag [][]string
		for _, subset := range subsets {
			withTag = append(withTag, append(slices.Clone(subset), tag))
		}
		subsets = append(subsets, withTag...)
	}
	return subsets
}

// customTags returns the tags of a constraint that a program's build can set with -tags.
func customTags(expr constraint.Expr) []string {
	switch e := expr.(type) {
	case *constraint.NotExpr:
		return customTags(e.X)
	case *constraint.AndExpr:
		return append(customTags(e.X), customTags(e.Y)...)
	case *constraint.OrExpr:
		return append(customTags(e.X), customTags(e.Y)...)
	case *constraint.TagExpr:
		isRelease := strings.Contains(e.Tag, ".") // go1.26, goexperiment.x
		isReserved := slices.Contains([]string{"cgo", "unix", "gc", "gccgo", "ignore", "wireinject"}, e.Tag)
		isPlatform := slices.ContainsFunc(platforms(), func(p string) bool { return slices.Contains(strings.Split(p, "/"), e.Tag) })
		if !isRelease && !isReserved && !isPlatform {
			return []string{e.Tag}
		}
	}
	return nil
}
