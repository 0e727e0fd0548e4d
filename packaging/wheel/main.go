// Command wheel writes a Python wheel with the evctl binary and the Python library. pip installs the binary as a script.
//
//	wheel -binary FILE -library DIR -license FILE -notices FILE -platform OS/ARCH -version VERSION -time SECONDS -out DIR
package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

type wheel struct {
	binary, license, notices string // files
	library                  string // folder
	platform, version        string
	created                  time.Time
}

type file struct {
	name    string
	mode    fs.FileMode
	content []byte
}

func main() {
	log.SetFlags(0)
	var w wheel
	flag.StringVar(&w.binary, "binary", "", "the static evctl")
	flag.StringVar(&w.library, "library", "clients/python/evctl", "the folder of the Python package")
	flag.StringVar(&w.license, "license", "", "the licence file")
	flag.StringVar(&w.notices, "notices", "", "the file of third-party notices")
	flag.StringVar(&w.platform, "platform", "", "the binary's GOOS/GOARCH")
	version := flag.String("version", "", "the release, without v")
	seconds := flag.Int64("time", 0, "the Unix time of the files")
	out := flag.String("out", ".", "the folder to write to")
	flag.Parse()
	w.version = pythonVersion(*version)
	w.created = time.Unix(*seconds, 0).UTC()
	if err := w.write(*out); err != nil {
		log.Fatal("wheel: ", err)
	}
}

// pythonVersion spells a version as PEP 440 requires. A suffix that is no pre-release becomes a local version.
func pythonVersion(version string) string {
	release, suffix, hasSuffix := strings.Cut(strings.ReplaceAll(version, "+", "-"), "-")
	if !hasSuffix {
		return release
	}
	if pre := regexp.MustCompile(`^(a|b|rc)(?:lpha|eta)?\.?(\d+)$`).FindStringSubmatch(suffix); pre != nil {
		return release + pre[1] + pre[2]
	}
	return release + "+" + strings.ReplaceAll(suffix, "-", ".")
}

// platformTags returns nil for an unknown platform. A static binary runs with both glibc and musl.
func platformTags(platform string) []string {
	return map[string][]string{
		"linux/amd64":   {"manylinux_2_17_x86_64", "musllinux_1_1_x86_64"},
		"linux/arm64":   {"manylinux_2_17_aarch64", "musllinux_1_1_aarch64"},
		"darwin/amd64":  {"macosx_12_0_x86_64"},
		"darwin/arm64":  {"macosx_12_0_arm64"},
		"windows/amd64": {"win_amd64"},
		"windows/arm64": {"win_arm64"},
	}[platform]
}

func (w wheel) write(folder string) error {
	tags := platformTags(w.platform)
	if tags == nil {
		log.Printf("wheel: none is built for %s", w.platform)
		return nil
	}
	files, err := w.files(tags)
	if err != nil {
		return err
	}
	archive, err := w.pack(files)
	if err != nil {
		return err
	}
	name := fmt.Sprintf("evctl-%s-py3-none-%s.whl", w.version, strings.Join(tags, "."))
	return os.WriteFile(filepath.Join(folder, name), archive, 0o644)
}

const metadata = `Metadata-Version: 2.1
Name: evctl
Version: %s
Summary: Checks event contracts: schemas, events and the code that publishes them
Home-page: https://github.com/evctl/evctl
License: Apache-2.0
Requires-Python: >=3.9
`

func (w wheel) files(tags []string) ([]file, error) {
	binary, err := os.ReadFile(w.binary)
	if err != nil {
		return nil, err
	}
	license, err := os.ReadFile(w.license)
	if err != nil {
		return nil, err
	}
	notices, err := os.ReadFile(w.notices)
	if err != nil {
		return nil, err
	}
	library, err := w.libraryFiles()
	if err != nil {
		return nil, err
	}
	format := "Wheel-Version: 1.0\nGenerator: evctl\nRoot-Is-Purelib: false\n"
	for _, tag := range tags {
		format += "Tag: py3-none-" + tag + "\n"
	}
	info := "evctl-" + w.version + ".dist-info/"
	files := []file{
		{"evctl-" + w.version + ".data/scripts/" + filepath.Base(w.binary), 0o755, binary},
		{info + "LICENSE", 0o644, license},
		{info + "THIRD-PARTY-NOTICES.txt", 0o644, notices},
		{info + "METADATA", 0o644, fmt.Appendf(nil, metadata, w.version)},
		{info + "WHEEL", 0o644, []byte(format)},
	}
	files = append(library, files...)
	return append(files, record(info+"RECORD", files)), nil
}

func (w wheel) libraryFiles() ([]file, error) {
	folder := os.DirFS(w.library)
	modules, err := fs.Glob(folder, "*.py")
	if err != nil {
		return nil, err
	}
	var files []file
	for _, name := range append(modules, "py.typed") {
		content, err := fs.ReadFile(folder, name)
		if err != nil {
			return nil, fmt.Errorf("-library %s: %w", w.library, err)
		}
		files = append(files, file{"evctl/" + name, 0o644, content})
	}
	return files, nil
}

// record lists the files with their hashes and sizes, and itself without.
func record(name string, files []file) file {
	var text []byte
	for _, f := range files {
		hash := sha256.Sum256(f.content)
		text = fmt.Appendf(text, "%s,sha256=%s,%d\n", f.name, base64.RawURLEncoding.EncodeToString(hash[:]), len(f.content))
	}
	return file{name, 0o644, fmt.Appendf(text, "%s,,\n", name)}
}

func (w wheel) pack(files []file) ([]byte, error) {
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: w.created}
		header.SetMode(f.mode)
		entry, err := archive.CreateHeader(header)
		if err != nil {
			return nil, err
		}
		if _, err := entry.Write(f.content); err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return out.Bytes(), err
}
