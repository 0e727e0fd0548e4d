// Package propose infers a contract for each service of a repository from its code, OpenAPI
// documents, migrations, connectors and mesh files. What no file states is left as a comment.
//
// In Go, a service is a module with a main package. A module is split if several of its folders
// have both a main package and migrations or an OpenAPI document. Outside Go modules, a service is
// a folder with an OpenAPI document, or a folder with a build manifest and a web framework, a
// broker's client or migrations. Manifests are read as text, and no build tool runs. A project that
// another project depends on is a library, and its files count for the services that use it.
// Generated clients, vendored code, tests, fixtures, mocks and examples are skipped.
// Only a service with operations or topics gets a contract.
//
// Outside Go, routes are found by patterns, which miss computed routes. A prefix that another file
// adds is found only in FastAPI, Flask, Express and NestJS, and only if the router is imported and
// mounted once. A schema.sql or structure.sql stands in for migrations that are not plain SQL.
//
// The channels of Quarkus and the bindings of Spring Cloud Stream become publishes and consumes, as
// application.properties or application.yml sets them for production. So do the Kafka topics of
// sends and of @KafkaListener, if the classes are compiled and fresh.
//
// In Go code, constant topics become publishes and consumes, with the outbox or inbox table that
// the same code uses. A Debezium connector that captures the outbox gives via: cdc. The only file
// of KafkaTopic resources becomes org.topics in a new evctl.yaml.
package propose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/contracttext"
	"github.com/evctl/evctl/internal/rfc/openapi"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/lint"
)

// NoOwner is the owner in a proposed contract if no file names one.
const NoOwner = "nobody yet"

// A Result is what can be proposed for a repository.
type Result struct {
	Contracts []Contract
	Existing  []string // the files of the contracts that the repository has
	Notes     []Note
	Documents []string // OpenAPI
	Topics    string   // the only file of Kafka topics, or ""
}

// A Contract is a valid contract whose file does not exist yet.
type Contract struct{ Path, Text, Summary string }

// A Note says why a file was not used.
type Note struct{ Path, Why string }

type proposer struct {
	*inventory
	Result
	dir      string
	files    fs.FS
	roots    []string
	upstream []string                       // entries that the configuration may lack so far
	code     map[string]codefacts.Facts     // by module
	isRead   map[string]bool                // the modules whose code was read completely
	compiled func() []codefacts.Interaction // the topics of Java and Kotlin
}

// Contracts proposes contracts for the repository in the absolute folder dir. Owner returns the
// team that owns a file. The only error is that of the context.
func Contracts(ctx context.Context, dir string, files fs.FS, owner func(file string) string, upstream ...string) (Result, error) {
	v, err := scan(ctx, files)
	if err != nil {
		return Result{}, err
	}
	p := &proposer{inventory: v, upstream: upstream, dir: dir, files: files, roots: v.roots(), code: map[string]codefacts.Facts{}, isRead: map[string]bool{}}
	p.compiled = sync.OnceValue(func() []codefacts.Interaction { return p.readClasses(ctx) })
	p.Notes = v.unread
	p.Documents = v.documents
	p.Existing = v.contracts
	if len(v.topics) == 1 {
		if org := new(service.Org); org.LoadTopics(files, v.topics[0]) == nil && org.Fault == nil {
			p.Topics = v.topics[0]
		}
	}
	for _, root := range p.roots {
		target := path.Join(root, "contract.yaml")
		switch {
		case slices.ContainsFunc(v.contracts, func(file string) bool { return innermost(p.roots, file) == root }):
		case exists(files, target):
			p.note(target, "exists and is not a service contract, so none is proposed")
		default:
			p.propose(ctx, root, target, cmp.Or(owner(target), NoOwner))
		}
	}
	return p.Result, ctx.Err()
}

func (p *proposer) note(file, format string, args ...any) {
	p.Notes = append(p.Notes, Note{file, fmt.Sprintf(format, args...)})
}

func (p *proposer) propose(ctx context.Context, root, target, owner string) {
	d := &draft{proposer: p, root: root, Draft: contracttext.Draft{Name: p.name(root), Owner: owner}}
	if slices.Contains(p.services, root) {
		d.build = p.builds[root]
	}
	d.addAPI()
	facts := p.facts(ctx, root)
	code := facts.Interactions
	d.library, d.decoded = facts.Library, p.decoded(ctx, facts.Payloads)
	d.addStores()
	if d.API == nil && len(d.Stores) == 0 && len(code) == 0 && d.build == nil {
		return
	}
	d.addRecord()
	d.addCode(code)
	d.addBuild()
	if !d.hasOperationsOrTopics() {
		p.note(target, "is not proposed, because no operation or topic was found; if the service has any, add its OpenAPI document or write the contract")
		return
	}
	d.addMesh()
	contract := d.Text()
	if err := p.verify(ctx, target, contract); err != nil {
		p.note(target, "no contract is proposed: %v", err)
		return
	}
	summary := "the contract of " + d.Name + "; evctl rfc checks it"
	open := slices.DeleteFunc(slices.Concat(d.Stores, d.Idempotency, d.Publishes, d.Consumes), func(e contracttext.Entry) bool { return !e.Open })
	if len(open) > 0 {
		summary += "; complete " + text.Count(len(open), "commented line", "commented lines")
	} else if len(d.Incomplete) > 0 {
		summary += "; complete the lists " + strings.Join(d.Incomplete, ", ")
	}
	p.Contracts = append(p.Contracts, Contract{target, contract, summary})
}

// verify loads a contract as evctl check does.
func (p *proposer) verify(ctx context.Context, file, contract string) error {
	c, err := service.Parse(file, []byte(contract))
	if err != nil {
		return err
	}
	s, err := service.Load(ctx, p.files, c, new(service.Org))
	if err == nil && len(s.Faults) > 0 {
		return errors.New(s.Faults[0].Message)
	}
	return err
}

// name returns the name of a service's folder or root module, or its whole path if another service has that name.
func (p *proposer) name(root string) string {
	base := func(root string) string {
		if root != "." {
			return path.Base(root)
		}
		// The folder of a checkout can have any name.
		if found := regexp.MustCompile(`(?m)^module\s+"?(\S+?)(/v\d+)?"?\s`).FindStringSubmatch(head(p.files, "go.mod", 1<<20)); found != nil {
			return path.Base(found[1])
		}
		if slices.Contains(p.services, root) && p.builds[root].name != "" {
			return path.Base(p.builds[root].name)
		}
		return filepath.Base(p.dir)
	}
	if root != "." && slices.ContainsFunc(p.roots, func(other string) bool { return other != root && base(other) == base(root) }) {
		return strings.ReplaceAll(root, "/", "-")
	}
	return base(root)
}

// facts returns what the Go code of a service serves, publishes and consumes, and how it uses pavedroad.
func (p *proposer) facts(ctx context.Context, root string) codefacts.Facts {
	module := p.moduleOf(root)
	if _, done := p.code[module]; !done && module != "" {
		// No fact depends on the costly proofs of transactions, so the proofs get the smallest budget.
		r, err := lint.Run(ctx, lint.Options{Root: p.dir, Dir: filepath.Join(p.dir, filepath.FromSlash(module)), Messages: true, ProofSteps: 1})
		p.code[module] = codefacts.Open(r.Facts)
		switch file := path.Join(module, "go.mod"); {
		case err != nil:
			p.note(file, "the code was not read, so routes and topics are missing: %v", err)
		case len(r.Broken)+len(r.Missing) > 0:
			p.note(file, "the code was read in part, so routes and topics may be missing; evctl lint says why")
		default:
			p.isRead[module] = true
		}
	}
	foreign := func(file string) bool {
		return innermost(p.roots, file) != root || slices.ContainsFunc(strings.Split(path.Dir(file), "/"), func(name string) bool { return name != "." && isSkipped(name) })
	}
	return codefacts.Facts{
		Interactions: slices.DeleteFunc(withKafkaTopics(p.code[module]), func(i codefacts.Interaction) bool { return foreign(i.Position.File) }),
		Payloads:     slices.DeleteFunc(slices.Clone(p.code[module].Payloads), func(u codefacts.Payload) bool { return !u.Consumer || foreign(u.Position.File) }),
		Library:      slices.DeleteFunc(slices.Clone(p.code[module].Library), func(u codefacts.Use) bool { return foreign(u.Position.File) }),
	}
}

// A draft is the contract of one service while it is inferred.
type draft struct {
	contracttext.Draft
	*proposer
	root    string
	build   *build // nil in Go, and without a manifest
	tables  []table
	library []codefacts.Use
	decoded []decoded
}

// hasOperationsOrTopics also counts a topic that the owner has yet to name.
func (d *draft) hasOperationsOrTopics() bool {
	return d.API != nil && len(d.API.Operations) > 0 || len(d.Routes)+len(d.Publishes)+len(d.Consumes) > 0
}

// own returns those of the files that belong to the service.
func (d *draft) own(files []string) []string {
	others := slices.DeleteFunc(slices.Clone(d.roots), func(root string) bool { return slices.Contains(d.services, root) })
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		if built := d.builtBy(file); built != nil || d.build != nil {
			return !slices.Contains(built, d.root)
		}
		return d.ownerOf(others, file) != d.root
	})
}

// relative returns a path as the contract writes it.
func (d *draft) relative(file string) string {
	rel, _ := filepath.Rel(filepath.FromSlash(d.root), filepath.FromSlash(file)) // both are below the root
	return filepath.ToSlash(rel)
}

// addAPI takes each document. Of copies it takes the last. A copy has the same operations, and the same name or another format.
func (d *draft) addAPI() {
	seen := map[string][]string{} // files by their operations
	for _, file := range slices.Backward(d.own(d.documents)) {
		doc, err := openapi.ParseIn(d.files, file, []byte(head(d.files, file, openapi.MaxBytes+1)))
		if err != nil {
			d.note(file, "is not used in a contract: %v", err)
			continue
		}
		var content []string
		for _, o := range doc.Operations {
			content = append(content, o.Method+" "+o.Path+" "+o.ID)
		}
		key := strings.Join(slices.Sorted(slices.Values(content)), "\n")
		isOriginal := func(other string) bool {
			return path.Base(other) == path.Base(file) || path.Ext(other) != path.Ext(file)
		}
		if slices.ContainsFunc(seen[key], isOriginal) {
			d.Comments = append(d.Comments, d.relative(file)+" is not checked: it has the operations of a document below.")
			continue
		}
		if d.API != nil {
			openapi.Join(doc, d.API.Operations...)
		}
		seen[key] = append(seen[key], file)
		d.API, d.OpenAPI = doc, slices.Insert(d.OpenAPI, 0, d.relative(file))
	}
}
