package validate

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// Bundle writes the schemas of the embedded layout, the messages of documents and the validation
// settings into one archive for [envelope.FromBundle]. With a remote registry it includes the schema ids.
// It also returns the versions that it leaves out because their files lie elsewhere, or a reference
// would mean another schema in the bundle.
func Bundle(ctx context.Context, cfg *config.Config) (bundle []byte, leftOut []string, err error) {
	if cfg == nil || cfg.Registry.Dir == "" && !slices.ContainsFunc(cfg.Schemas, namesMessages) {
		return nil, nil, nothingToBundle()
	}
	if err := resolveRules(cfg); err != nil {
		return nil, nil, err
	}
	store, err := sources.OpenStore(ctx, cfg)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	for _, subject := range store.Local.Subjects() {
		versions, err := store.Local.Versions(ctx, subject)
		if err != nil {
			return nil, nil, err
		}
		for _, v := range versions {
			if !isBundled(cfg, v) {
				leftOut = append(leftOut, versionName(v))
			}
		}
	}
	for _, f := range store.Local.Unchecked(nil, nil) {
		if f.Severity == evctl.Error {
			leftOut = append(leftOut, f.Key)
		}
	}
	options := envelopeOptions(cfg, store.Local)
	options.CloudEvents.Accept = options.CloudEvents.Accept && cfg.Envelope.CloudEvents.Accept != nil // a producer needs an explicit choice
	options.Rules = maps.Clone(options.Rules)
	maps.DeleteFunc(options.Rules, func(rule string, _ evctl.Severity) bool { return !strings.HasPrefix(rule, "envelope/") })
	withIDs, err := store.VersionsWithIDs(ctx)
	if err != nil {
		return nil, nil, err
	}
	files, err := bundledFiles(ctx, cfg, store.Local, nil)
	if err != nil {
		return nil, nil, err
	}
	misread, err := misresolved(ctx, cfg, store.Local, files)
	if len(misread) > 0 {
		leftOut = append(leftOut, misread...)
		files, err = bundledFiles(ctx, cfg, store.Local, misread)
	}
	if err != nil {
		return nil, nil, err
	}
	bundle, err = envelope.WriteBundle(files, options, withIDs...)
	return bundle, leftOut, err
}

// misresolved returns the versions in which a producer would resolve a reference otherwise than
// the repository does, as where subject.yaml gives one name to two versions.
func misresolved(ctx context.Context, cfg *config.Config, local *dir.Registry, files fs.FS) (names []string, _ error) {
	bundled, err := envelope.FromFS(files)
	if err != nil {
		return nil, err
	}
	for _, subject := range bundled.Subjects() {
		versions, _ := bundled.Versions(ctx, subject) // it reads nothing
		for _, copied := range versions {
			v, err := local.Get(ctx, copied.SchemaRef)
			if err != nil || v.Format != evctl.JSON || !isBundled(cfg, v) {
				continue
			}
			found := append(slices.Collect(maps.Values(copied.Refs)), copied)
			for _, ref := range v.Refs {
				if ref.Version > 0 && !slices.ContainsFunc(found, func(s *evctl.Schema) bool { return bytes.Equal(s.Text, ref.Text) }) {
					names = append(names, versionName(v))
					break
				}
			}
		}
	}
	return names, nil
}

func versionName(v *evctl.Schema) string { return v.Subject + "@" + strconv.Itoa(v.Version) }

// namesMessages reports whether an entry is for documents whose messages are the subjects.
func namesMessages(l config.Layout) bool {
	return strings.Contains(l.Subject, "{message}") || l.Subject == "" && !strings.Contains(l.Path, "{subject")
}

func nothingToBundle() error {
	return usage.Errorf("a bundle holds the files REGISTRY/SUBJECT/N.json, .avsc or .proto below registry.dir, and the messages of AsyncAPI documents; evctl registry new SUBJECT starts one",
		"no schema to bundle")
}

// isBundled reports whether a version is in the embedded layout, or is a message that fits it.
func isBundled(cfg *config.Config, v *evctl.Schema) bool {
	if v.Extract != nil {
		return len(v.Refs) == 0 && !strings.Contains(v.Subject, "/")
	}
	return cfg.Registry.Dir != "" && strings.HasPrefix(v.File, path.Join(cfg.Registry.Dir, cfg.Registry.Name)+"/")
}

// bundledFiles returns the registry's folder in the only form that producers read:
// UTF-8 files named REGISTRY/SUBJECT/N.json, .avsc or .proto.
func bundledFiles(ctx context.Context, cfg *config.Config, local *dir.Registry, without []string) (fs.FS, error) {
	prefix := path.Clean(cfg.Registry.Dir) + "/"
	texts := map[string][]byte{}
	err := fs.WalkDir(os.DirFS(cfg.Root), path.Clean(prefix), func(file string, d fs.DirEntry, err error) error {
		if cfg.Registry.Dir == "" {
			return fs.SkipAll
		}
		role, _ := local.Role(file)
		if _, ok := evctl.FormatOf(file); err != nil || d.IsDir() || !ok || role == dir.Member || role == dir.Copy {
			return err
		}
		raw, err := os.ReadFile(cfg.Path(file))
		if _, text, err := schemafile.Decode(file, raw); err == nil {
			raw = text
		}
		texts[strings.TrimPrefix(file, prefix)] = raw
		return err
	})
	if err != nil && (len(texts) > 0 || !errors.Is(err, fs.ErrNotExist)) { // the folder itself may be missing
		return nil, err
	}
	name := func(s *evctl.Schema) string {
		return path.Join(cmp.Or(s.Registry, "events"), s.Subject, strconv.Itoa(s.Version)+s.Format.Ext())
	}
	for _, subject := range local.Subjects() {
		versions, err := local.Versions(ctx, subject)
		if err != nil {
			return nil, err
		}
		for _, v := range versions {
			if !isBundled(cfg, v) || slices.Contains(without, versionName(v)) {
				continue
			}
			texts[name(v)] = v.Text
			for key, ref := range v.Refs {
				_, readable := evctl.FormatOf(ref.File)
				renamed := ref.Version > 0 && prefix+name(ref) != ref.File
				if key == ref.BaseURI() && (!readable || renamed) {
					return nil, usage.Errorf("refer to a version, as in events/money@1, or to a .json file", "%s: a bundle cannot keep the reference to %s", v.File, ref.File)
				}
				// A name that subject.yaml gives a version becomes a file, unless that would be a version too.
				file, inside := strings.CutPrefix(key, (&evctl.Schema{File: prefix}).BaseURI())
				if _, isVersion := discover.ParseVersion(discover.Stem(path.Base(file))); inside && !isVersion && v.Format == evctl.JSON && texts[file] == nil {
					texts[file] = ref.Text
				}
			}
		}
	}
	if !slices.ContainsFunc(slices.Collect(maps.Keys(texts)), regexp.MustCompile(`^[^/]+/[^/]+/[1-9]\d*\.\w+$`).MatchString) { // REGISTRY/SUBJECT/N.ext
		return nil, nothingToBundle()
	}
	var buffer bytes.Buffer
	archive := zip.NewWriter(&buffer)
	for file, text := range texts {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: file})
		if err == nil {
			_, err = w.Write(text)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := archive.Close(); err != nil {
		return nil, err
	}
	return zip.NewReader(bytes.NewReader(buffer.Bytes()), int64(buffer.Len()))
}
