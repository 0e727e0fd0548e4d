package propose

import (
	"encoding/json"
	"encoding/xml"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A manifest is what a build file of another language than Go says. No build tool is run.
type manifest struct {
	name  string
	needs []string // run-time dependencies, and projects of the repository
	role  role
	fault error // what was read before it is used
}

// A role says what a project builds. Of several manifests in one folder the highest counts.
type role int

const (
	unstated role = iota
	library
	program
	parent // its modules inherit its dependencies
)

// manifestReader returns the reader of a file, or nil if the file is no manifest.
func manifestReader(file string) func(file, text string) manifest {
	switch name := strings.ToLower(path.Base(file)); {
	case name == "pom.xml":
		return readMaven
	case name == "build.gradle" || name == "build.gradle.kts":
		return readGradle
	case name == "package.json":
		return readNPM
	case hasSegment(name, "pyproject.toml pipfile setup.py requirements.txt"), path.Base(path.Dir(file)) == "requirements" && hasSegment(name, "base.txt common.txt prod.txt production.txt"):
		return readPython
	case path.Ext(name) == ".csproj" || path.Ext(name) == ".fsproj":
		return readDotNet
	case name == "gemfile" || path.Ext(name) == ".gemspec":
		return readRuby
	}
	return nil
}

func readMaven(_, text string) (m manifest) {
	var pom struct {
		Name         string   `xml:"artifactId"`
		Packaging    string   `xml:"packaging"`
		Plugins      []string `xml:"build>plugins>plugin>artifactId"`
		Repository   string   `xml:"distributionManagement>repository>url"`
		Dependencies []struct {
			Name  string `xml:"artifactId"`
			Scope string `xml:"scope"`
		} `xml:"dependencies>dependency"`
	}
	decoder := xml.NewDecoder(strings.NewReader(text))
	decoder.Strict, decoder.CharsetReader = false, func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // names are ASCII
	m.fault = decoder.Decode(&pom)
	m.name = strings.TrimSpace(pom.Name)
	for _, d := range pom.Dependencies {
		if d.Scope != "test" && d.Scope != "provided" {
			m.needs = append(m.needs, strings.TrimSpace(d.Name))
		}
	}
	switch plugins := strings.Join(pom.Plugins, "/"); {
	case pom.Packaging == "pom":
		m.role = parent
	case pom.Packaging == "war" || hasSegment(plugins, "spring-boot-maven-plugin quarkus-maven-plugin micronaut-maven-plugin jib-maven-plugin"):
		m.role = program
	case pom.Repository != "" || hasSegment(plugins, "central-publishing-maven-plugin maven-gpg-plugin"):
		m.role = library
	}
	return m
}

func readGradle(file, text string) (m manifest) {
	text = regexp.MustCompile(`(?m)(^|\s)//.*`).ReplaceAllString(text, "")
	m.name = strings.TrimPrefix(path.Base(path.Dir(file)), ".")
	m.needs = groups(`(?:projects\.)?([\w.-]+)`, strings.Join(groups(`\b(?:implementation|api|compile|runtimeOnly)[ (]\s*(.*)`, text), " "))
	switch {
	case regexp.MustCompile(`\bsubprojects\s*\{`).MatchString(text):
		m.role = parent
	case regexp.MustCompile(`java-library|maven-publish`).MatchString(text) && !strings.Contains(text, "mainClass"):
		m.role = library
	case regexp.MustCompile(`mainClass|\b(bootRun|jib)\b`).MatchString(text):
		m.role = program
	}
	return m
}

func readNPM(_, text string) (m manifest) {
	var p struct {
		Name                      string
		Dependencies, Scripts     map[string]string
		Exports, PeerDependencies json.RawMessage
	}
	if err := json.Unmarshal([]byte(text), &p); !json.Valid([]byte(text)) { // a member of another type is skipped
		m.fault = err
	}
	m.name, m.needs = p.Name, slices.Sorted(maps.Keys(p.Dependencies))
	if p.Scripts["start"] != "" {
		m.role = program
	} else if p.Exports != nil || p.PeerDependencies != nil {
		m.role = library
	}
	return m
}

func readPython(file, text string) (m manifest) {
	const firstWord = `(?m)^\s*"?([A-Za-z][\w.-]*)`
	if strings.HasSuffix(file, ".txt") {
		return manifest{needs: groups(firstWord, text)}
	}
	text = regexp.MustCompile(`(?m)(^|\s)#.*`).ReplaceAllString(text, "")
	for _, list := range groups(`(?s)[\s(](?:dependencies|install_requires)\s*=\s*\[((?:"[^"]*"|'[^']*'|[^\]"'])*)\]`, text) {
		m.needs = append(m.needs, groups(`(?:^|,)\s*["']([A-Za-z][\w.-]*)`, list)...)
	}
	for _, table := range groups(`(?ms)^\[(?:tool\.poetry\.dependencies|packages)\](.*?)(?:^\[|\z)`, text) {
		m.needs = append(m.needs, groups(firstWord, table)...)
	}
	if names := groups(`(?ms)^\[(?:project|tool\.poetry)\].*?^name\s*=\s*["']([^"']+)`, text); names != nil {
		m.name = names[0]
	}
	if strings.Contains(text, "Programming Language ::") {
		m.role = library
	}
	return m
}

func readDotNet(file, text string) (m manifest) {
	text = regexp.MustCompile(`(?s)<!--.*?-->`).ReplaceAllString(text, "")
	m.name, m.role = strings.TrimSuffix(path.Base(file), path.Ext(file)), library
	m.needs = groups(`(?:Sdk|Reference\s+Include)="(?:[^"]*[\\/])?([A-Za-z][^"\\/]*?)(?:\.[cf]sproj|/[\d.]+)?"`, text)
	if regexp.MustCompile(`Sdk\.(Web|Worker)"|<OutputType>Exe`).MatchString(text) && !regexp.MustCompile(`Aspire\.(AppHost|Hosting)|Test\.?Sdk|Test\.Sdk`).MatchString(text) {
		m.role = program
	}
	return m
}

func readRuby(file, text string) manifest {
	if path.Ext(file) == ".gemspec" {
		return manifest{name: strings.TrimSuffix(path.Base(file), ".gemspec"), role: library}
	}
	text = regexp.MustCompile(`(?ms)^group(\s*,?\s*:(development|test))+\s+do\b.*?^end`).ReplaceAllString(text, "")
	return manifest{needs: groups(`(?m)^\s*gem[ (]+["']([\w-]+)`, text)}
}

// groups returns the first group of each match.
func groups(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

// Dependencies that say what a service does. The patterns match a name in lower case, with
// hyphens for dots and underscores.
const (
	webFrameworks = `spring-(boot-starter-(web|webmvc|webflux|jersey)|webmvc)$|quarkus-rest(easy)?(-reactive)?(-jackson|-jsonb)?$|micronaut-http-server|ktor-server|` +
		`dropwizard-core|javalin|grpc-.*starter|microsoft-net-sdk-web|` +
		`^(express|fastify|koa|hono|restify|@hapi/hapi|@nestjs/core|@apollo/server|fastapi|flask|django|starlette|litestar|sanic|falcon|rails|sinatra|grape|hanami|roda)$`
	brokerClients = `kafka|karafka|rabbitmq|amqp|pulsar|spring-cloud-stream|` +
		`\b(nats|jnats|sqs|sns|pika|bunny|kombu|racecar|sneakers|shoryuken|faststream|masstransit|nservicebus|google-cloud.pubsub|service-?bus|event-?hubs?|jms|activemq|artemis)\b`
	generalClients  = `^(aio)?boto3$|^aws-sdk$|\bdapr\b` // they reach brokers too, but make no service
	postgresDrivers = `postgres|npgsql|psycopg|asyncpg|^pg(-promise|8000)?$`
)
