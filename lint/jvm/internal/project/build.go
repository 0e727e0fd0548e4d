package project

import (
	"encoding/xml"
	"io"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// A build is what the build file of a folder declares for production code.
type build struct {
	name         string
	dependencies []string
}

// readBuild reads the pom.xml of a folder, or else its Gradle scripts. A file that cannot be read
// gives no dependencies and no error: Maven or Gradle would have reported that file.
func readBuild(files fs.FS, dir string) build {
	if text, err := readFile(files, path.Join(dir, "pom.xml")); err == nil {
		return readPOM(string(text))
	}
	b := build{name: kebab(path.Base(dir))}
	for _, name := range []string{"build.gradle", "build.gradle.kts"} {
		text, _ := readFile(files, path.Join(dir, name))
		b.dependencies = append(b.dependencies, gradleDependencies(string(text))...)
	}
	return b
}

func readPOM(text string) build {
	var pom struct {
		Name         string `xml:"artifactId"`
		Dependencies []struct {
			Name  string `xml:"artifactId"`
			Scope string `xml:"scope"`
		} `xml:"dependencies>dependency"`
	}
	decoder := xml.NewDecoder(strings.NewReader(strings.ToValidUTF8(text, "?")))
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // names are ASCII
	_ = decoder.Decode(&pom)
	b := build{name: strings.TrimSpace(pom.Name)}
	for _, d := range pom.Dependencies {
		if strings.TrimSpace(d.Scope) != "test" {
			b.dependencies = append(b.dependencies, strings.TrimSpace(d.Name))
		}
	}
	return b
}

// gradleDependencies returns the last name of each project, and the name of each library, in
// the declarations of a Gradle script. It reads text, and evaluates nothing. It knows these forms:
//
//	implementation(project(":shop:order-api"))
//	implementation(projects.shop.orderApi)
//	implementation(libs.spring.kafka)
//	implementation("org.example:client:1.0")
func gradleDependencies(script string) (names []string) {
	declaration := regexp.MustCompile(`(?m)(?:^|\{)\s*"?(?:implementation|api|runtimeOnly|compileOnly|compile)"?[ (](.*)`)
	name := regexp.MustCompile(`project\s*\(.*?([\w.-]+)["']|projects(?:\.(\w+))+|libs\.([\w.]+)|["'][\w.-]+:([\w.-]+)`)
	for _, line := range declaration.FindAllStringSubmatch(script, -1) {
		for _, m := range name.FindAllStringSubmatch(line[1], -1) {
			names = append(names, kebab(strings.Join(m[1:], "")))
		}
	}
	return names
}

// kebab writes orderApi, order.api and order_api as order-api.
func kebab(name string) string {
	var out strings.Builder
	for i, r := range name {
		switch {
		case r == '.' || r == '_':
			r = '-'
		case i > 0 && r >= 'A' && r <= 'Z':
			out.WriteByte('-')
		}
		out.WriteRune(r)
	}
	return strings.ToLower(out.String())
}
