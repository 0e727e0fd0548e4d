package lint

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// files are texts by relative name.
type files map[string]string

// A checkout is the repository of testdata/edits.txtar on the disk, with a cache and a module cache.
type checkout struct {
	*testing.T
	work  string
	base  files
	edits map[string]files
	// options are those of the next run.
	options Options
}

func newCheckout(t *testing.T) *checkout {
	archive, err := txtar.ParseFile("testdata/edits.txtar")
	must(t, err)
	c := &checkout{T: t, work: t.TempDir(), base: files{}, edits: map[string]files{}}
	downloads := files{}
	for _, f := range archive.Files {
		switch kind, name, _ := strings.Cut(f.Name, "/"); kind {
		case "base":
			c.base[name] = string(f.Data)
		case "proxy":
			downloads[name] = string(f.Data)
		default:
			edit, name, _ := strings.Cut(name, "/")
			if c.edits[edit] == nil {
				c.edits[edit] = files{}
			}
			c.edits[edit][name] = string(f.Data)
		}
	}
	for name, value := range map[string]string{
		"EVCTL_CACHE": filepath.Join(c.work, "cache"), "GOMODCACHE": filepath.Join(c.work, "modules"),
		"GOFLAGS": "-modcacherw", "GOWORK": "", "GOSUMDB": "off", "GOPROXY": "file://" + filepath.ToSlash(c.work) + "/proxy",
	} {
		t.Setenv(name, value)
	}
	c.base["shop/go.sum"] = c.download(downloads, "v1.0.0") + c.download(downloads, "v1.1.0")
	return c
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (c *checkout) write(dir string, texts files) {
	for name, text := range texts {
		name = filepath.Join(dir, name)
		must(c.T, os.MkdirAll(filepath.Dir(name), 0o755))
		must(c.T, os.WriteFile(name, []byte(text), 0o644))
	}
}

// download puts a version of the module bus into the module cache, and returns its lines of go.sum.
func (c *checkout) download(all files, version string) string {
	const module = "corp.example/bus"
	var zipped bytes.Buffer
	archive := zip.NewWriter(&zipped)
	for name, text := range all {
		if strings.HasPrefix(name, module+"@"+version) {
			w, err := archive.Create(name)
			must(c.T, err)
			fmt.Fprint(w, text)
		}
	}
	must(c.T, archive.Close())
	c.write(filepath.Join(c.work, "proxy", module, "@v"), files{
		version + ".zip": zipped.String(), version + ".mod": all[module+"@"+version+"/go.mod"], version + ".info": `{"Version": "` + version + `"}`,
	})
	cmd := exec.Command("go", "mod", "download", "-json", module+"@"+version)
	cmd.Dir = c.work
	out, err := cmd.Output()
	must(c.T, err)
	var sums struct{ Sum, GoModSum string }
	must(c.T, json.Unmarshal(out, &sums))
	return fmt.Sprintf("%s %s %s\n%[1]s %[2]s/go.mod %[4]s\n", module, version, sums.Sum, sums.GoModSum)
}

// checkOut makes a fresh checkout in a folder, with the edits on the disk or in the overlay.
func (c *checkout) checkOut(folder string, overlaid bool, edits ...files) {
	root := filepath.Join(c.work, folder)
	c.options = Options{Root: root, Dir: filepath.Join(root, "shop"), Confidence: link.Low, Messages: true, Overlay: map[string][]byte{}, Sinks: []catalog.Sink{
		{Match: "shop.example/store.Write", Effect: "write"},
		{Match: "(corp.example/bus/wire.Conn).Send"},
		{Match: "corp.example/bus/wire.Flush"},
		{Match: "corp.example/bus/wire.flush"},
	}}
	disk := maps.Clone(c.base)
	for _, edit := range edits {
		for name, text := range edit {
			switch isGone := text == "gone\n"; {
			case name == "env":
				c.options.Env = strings.Fields(strings.ReplaceAll(text, "$WORK", c.work))
			case overlaid && isGone:
				c.options.Overlay[filepath.Join(root, name)] = nil
			case overlaid:
				c.options.Overlay[filepath.Join(root, name)] = []byte(text)
			case isGone:
				delete(disk, name)
			default:
				disk[name] = text
			}
		}
	}
	must(c.T, os.RemoveAll(root))
	c.write(root, disk)
}

// run returns all that a caller can see of a result, as text.
func (c *checkout) run(noCache bool) string {
	o := c.options
	o.NoCache = noCache
	r, err := Run(c.Context(), o)
	return strings.ReplaceAll(fmt.Sprintf("%+v\n", []any{
		err, r.Findings, r.Folders, r.Funcs, r.Broken, r.Missing, r.Sinks, r.Safe, r.Uncovered, r.paths, r.facts.Payloads,
	}), o.Root, "$ROOT")
}

// compare fails unless a warm run has the result of a cold run, which it returns.
func (c *checkout) compare(step any) string {
	c.Helper()
	cold := c.run(true)
	if warm := c.run(false); warm != cold {
		c.Fatalf("%v:\nwarm: %s\ncold: %s", step, warm, cold)
	}
	return cold
}

// entries returns the files of the cache's entries, sorted.
func (c *checkout) entries() []string {
	names, err := filepath.Glob(filepath.Join(c.work, "cache", "lint", "??", "*"))
	must(c.T, err)
	return names
}

// touch returns an edit that no cache knows, so that a package is checked against stored types.
func (c *checkout) touch(random *rand.Rand) files {
	const name = "shop/orders/orders.go"
	return files{name: fmt.Sprintln(c.base[name], "//", random.Int())}
}

// damage truncates, alters or removes a third of the entries.
func (c *checkout) damage(random *rand.Rand) {
	for _, name := range c.entries() {
		data, err := os.ReadFile(name)
		must(c.T, err)
		switch at := random.IntN(len(data) + 1); random.IntN(9) {
		case 0:
			must(c.T, os.WriteFile(name, data[:at], 0o644))
		case 1:
			must(c.T, os.WriteFile(name, slices.Insert(data, at, 1), 0o644))
		case 2:
			must(c.T, os.Remove(name))
		}
	}
}

func TestCacheNeverChangesAResult(t *testing.T) {
	c, random := newCheckout(t), rand.New(rand.NewPCG(73, 1))
	c.checkOut("one", false)
	base := c.compare("base")
	if !strings.Contains(base, "dual-write") {
		t.Fatalf("the base has no dual write: %s", base)
	}
	names := slices.Sorted(maps.Keys(c.edits))
	random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for _, name := range names {
		c.checkOut("one", false, c.edits[name])
		if result := c.compare(name); (result == base) != strings.HasPrefix(name, "same") {
			t.Errorf("%s: the result contradicts the edit's name: %s", name, result)
		}
	}
	for step := range 20 {
		first, second := names[random.IntN(len(names))], names[random.IntN(len(names))]
		folder, overlaid := []string{"one", "two"}[random.IntN(2)], random.IntN(2) == 0
		c.checkOut(folder, overlaid, c.edits[first], c.edits[second], c.touch(random))
		if step%4 == 3 {
			c.damage(random)
		}
		c.compare([]any{step, first, second, folder, overlaid})
	}

	c.checkOut("one", false)
	c.run(false)
	must(t, os.RemoveAll(filepath.Join(c.work, "modules")))
	c.compare("cleaned module cache")
}

func TestUnchangedCodeIsNotReadAgain(t *testing.T) {
	c, random := newCheckout(t), rand.New(rand.NewPCG(73, 2))
	c.checkOut("one", false)
	want := c.run(false)

	// No run can get the result again from a dependency's files.
	must(t, filepath.WalkDir(filepath.Join(c.work, "modules"), func(name string, _ fs.DirEntry, err error) error {
		if filepath.Ext(name) != ".go" {
			return err
		}
		return os.Remove(name)
	}))
	c.checkOut("one", false, c.touch(random))
	if got := c.run(false); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
	if c.run(true) == want {
		t.Error("a cold run does not need the dependency's files")
	}
}

func TestCacheHitsInAnotherFolder(t *testing.T) {
	c := newCheckout(t)
	c.checkOut("one", false)
	c.run(false)
	before := len(c.entries())
	c.checkOut("two", false)
	c.compare("second folder")
	if added := len(c.entries()) - before; added != 1 {
		t.Errorf("%d new entries, want only the answer of go list", added)
	}
}

func TestBuildsFor(t *testing.T) {
	const tagged, untagged = "shop/store/tagged.go", "shop/store/store.go"
	c := newCheckout(t)
	c.checkOut("one", false, c.edits["other build"])
	analysesTagged := func(files ...string) bool {
		o := c.options
		o.BuildsFor = files
		r, err := Run(t.Context(), o)
		must(t, err)
		return !slices.ContainsFunc(r.Uncovered, func(p Place) bool { return p.Kind == Unbuilt && p.Position.File == tagged })
	}
	if !analysesTagged() || !analysesTagged(tagged) || analysesTagged(untagged) {
		t.Error("want the other build without a limit and for its file, and for no other file")
	}
	c.options.Sinks = append(c.options.Sinks, catalog.Sink{Match: "shop.example/store.Tagged"})
	if !analysesTagged(untagged) {
		t.Error("the build that declares a sink is left out")
	}
}
