package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/openapi"
	engine "github.com/evctl/evctl/internal/rfc/probe"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text/suggest"
)

// A contract is a loaded service with the files of its repository.
type contract struct {
	*service.Service
	files fs.FS
	base  string // the target, without a slash at the end
}

// An unprobed error excludes one operation from the run; the others go on.
type unprobed struct{ error }

func (j *Job) fromContract(ctx context.Context) error {
	name := cmp.Or(j.request.Contract, "contract.yaml")
	file, err := filepath.Abs(j.path(name))
	if err != nil {
		return err
	}
	j.folder = filepath.Dir(file)
	root := repositoryOf(j.folder)
	if err := confined.Check(root, file); err != nil && j.request.Contract == "" {
		return err
	}
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s does not exist; name a contract with --contract, or probe one operation with --body", name)
	} else if err != nil {
		return err
	}
	relative, err := filepath.Rel(root, file)
	if err != nil {
		return err
	}
	parsed, err := service.Parse(filepath.ToSlash(relative), text)
	if err != nil {
		return err
	}
	c := contract{files: git.WithoutIgnored(ctx, root, confined.Dir(root)), base: strings.TrimRight(j.request.URL, "/")}
	if c.Service, err = service.Load(ctx, c.files, parsed, &service.Org{}); err != nil {
		return err
	}
	j.service, j.config.MaxEffects = c.Metadata.Name, cmp.Or(j.request.MaxEffects, c.Spec.Probe.MaxEffects)
	if j.kind == evidence.FullReplay {
		store, err := j.addConsumers(c)
		return errors.Join(err, j.addBroker(c), j.addDatabase(c, store), j.chooseEvidence(c, root))
	}
	if err := errors.Join(j.addTargets(c), j.addIdentities(c)); err != nil {
		return err
	}
	if err := j.fetchAPI(ctx, c, parsed.Spec); err != nil {
		return err
	}
	if err := c.check(); err != nil {
		return err
	}
	j.config.Metrics = c.metricsURL()
	return errors.Join(j.addOperations(c), j.addDatabase(c, c.Spec.Idempotency.Record.Store), j.chooseEvidence(c, root))
}

// repositoryOf returns the nearest folder upwards with a configuration or a git repository, else dir.
func repositoryOf(dir string) string {
	for at := dir; at != filepath.Dir(at); at = filepath.Dir(at) {
		for _, name := range append(discover.ConfigNames(), ".git") {
			if _, err := os.Lstat(filepath.Join(at, name)); err == nil {
				return at
			}
		}
	}
	return dir
}

// errorAt places an error at a key of the probe block.
func (c contract) errorAt(err error, keys ...any) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", c.Position(append([]any{"spec", "probe"}, keys...)...), err)
}

// check refuses a contract whose operations are not known for sure: a misspelt name would lose its moneyMoving.
func (c contract) check() error {
	var errs []error
	if strings.ContainsAny(c.base, "?#") {
		errs = append(errs, errors.New("with a contract, the URL is the base of all paths and must have no query or fragment"))
	}
	for _, fault := range c.Faults {
		if fault.Kind == service.Unknown || c.API.State == service.Broken {
			errs = append(errs, fmt.Errorf("%s: %s", fault.Position, fault.Message))
		}
	}
	if c.API.State == service.Broken || c.API.State != service.Present && len(c.Endpoints()) == 0 {
		return errors.Join(append(errs, fmt.Errorf("%s: %s", c.Position("spec", "openapi"), c.API.Why))...)
	}
	var names []string
	for _, e := range c.Endpoints() {
		names = append(names, e.Name())
	}
	for _, name := range slices.Sorted(maps.Keys(c.Spec.Probe.Cases)) {
		if !slices.Contains(names, name) {
			errs = append(errs, c.errorAt(fmt.Errorf("%q is not a mutating operation%s", name, cmp.Or(openapi.SharedHint(c.API.Value, name), suggest.Hint(name, names))), "cases", name))
		}
	}
	return errors.Join(errs...)
}

// addTargets also refuses a loopback address that the contract lists for another environment, such as a tunnel to production.
func (j *Job) addTargets(c contract) error {
	origin, _ := splitURL(c.base)
	for i, target := range c.Spec.Probe.Targets {
		if strings.HasPrefix(target.URL, brokerScheme) {
			continue
		}
		if isTest(target.Environment) {
			j.config.Allowed = append(j.config.Allowed, target.URL)
		} else if listed, _ := splitURL(target.URL); strings.EqualFold(listed, origin) {
			return c.errorAt(fmt.Errorf("the target has the environment %q; only test and staging are probed", target.Environment), "targets", i)
		}
	}
	return nil
}

func isTest(environment string) bool {
	return strings.EqualFold(environment, "test") || strings.EqualFold(environment, "staging")
}

func (j *Job) addIdentities(c contract) (err error) {
	p := c.Spec.Probe
	if j.config.Identity, err = identity(p.Auth, TokenEnv); err != nil {
		return c.errorAt(err, "auth", "type")
	}
	if p.Auth != (service.ProbeAuth{}) && j.config.Identity.Secret == "" && !j.request.PlanOnly {
		return c.errorAt(fmt.Errorf("the environment variable %s is not set", cmp.Or(p.Auth.TokenEnv, TokenEnv)), "auth", "tokenEnv")
	}
	p.AuthOtherTenant.Type = cmp.Or(p.AuthOtherTenant.Type, p.Auth.Type)
	j.config.OtherIdentity, err = identity(p.AuthOtherTenant, OtherTokenEnv)
	return c.errorAt(err, "authOtherTenant", "type")
}

func (j *Job) addOperations(c contract) error {
	var reasons []error
	for _, e := range c.Endpoints() {
		if slices.ContainsFunc(j.subjects, func(s subject) bool { return s.name == e.Name() }) {
			continue // another document has the same route
		}
		s := subject{name: e.Name(), at: e.Position, endpoint: &e, evidence: c.Spec.Probe.Evidence}
		if e.Idempotency.Mode != "key" {
			s.excluded = &engine.Result{Outcome: engine.Skipped, Reason: "the operation has the mode " + e.Idempotency.Mode}
		} else if o, err := j.operation(c, e); err == nil {
			j.config.Operations = append(j.config.Operations, o)
		} else if why, ok := errors.AsType[unprobed](err); ok {
			s.excluded = &engine.Result{Outcome: engine.Inconclusive, Reason: "not probed: " + why.Error()}
			reasons = append(reasons, err)
		} else {
			return err
		}
		j.subjects = append(j.subjects, s)
	}
	if len(j.config.Operations) == 0 {
		return errors.Join(append(reasons, fmt.Errorf("%s has no operation that can be probed", c.File))...)
	}
	return nil
}

func (j *Job) operation(c contract, e service.Endpoint) (o engine.Operation, err error) {
	one := c.Spec.Probe.Cases[e.Name()]
	o = engine.Operation{
		Name: e.Name(), ID: one.ResourceID, Mutate: one.Mutate, StallHeader: one.Stall.Header,
		TTL: e.Idempotency.TTL.Duration, Lease: cmp.Or(j.request.Lease, e.Declared.Idempotency.Lease.Duration, e.Idempotency.Lease.Duration),
		OpaqueKeys: e.Idempotency.Key.Format == "opaque", UUIDKeys: e.Idempotency.Key.Format == "uuidv7", ExpiredStatus: e.Idempotency.ExpiredStatus,
		Volatile: slices.Concat(c.Spec.Idempotency.Fingerprint.Volatile, e.Declared.Idempotency.Fingerprint.Volatile), BestEffort: e.Declared.Tier == "best_effort",
		Timeout: e.Declared.Timeout.Duration, Calls: len(e.Declared.Calls),
		CallsVendor: slices.ContainsFunc(e.Declared.Calls, func(c service.Call) bool { return c.SideEffect }),
		Tables:      one.Tables, Record: cmp.Or(e.Declared.Idempotency.Record.Table, c.Spec.Idempotency.Record.Table),
	}
	if o.Request, err = c.request(e.Operation, one.Path, one.Body); err != nil {
		return o, c.errorAt(err, "cases", e.Name())
	}
	if o.BusinessError, err = c.body(one.BusinessError); err != nil {
		return o, c.errorAt(err, "cases", e.Name(), "businessError")
	}
	if o.Counter, err = j.counter(c.base, one.Oracle.Get, one.Oracle.Count, one.CountSQL); err != nil {
		return o, c.errorAt(err, "cases", e.Name())
	}
	o.Setup, err = c.setup(o.URL + o.Body + o.BusinessError + o.Counter.Get + o.Counter.Query)
	return o, err
}

// setup returns the steps that capture a fixture that the templates use, directly or through a
// later step. A step without captures goes with the fixtures that it uses, or else always runs.
func (c contract) setup(templates string) ([]engine.Setup, error) {
	var steps []engine.Setup
	for i, step := range slices.Backward(c.Spec.Probe.Setup) {
		body, err := c.body(step.Body)
		if err != nil {
			return nil, c.errorAt(err, "setup", i, "body")
		}
		uses := fixtures(body + strings.Join(slices.Collect(maps.Values(step.Path)), ""))
		offers := slices.Collect(maps.Keys(step.Capture))
		if len(offers) == 0 {
			offers = uses
		}
		if len(offers) > 0 && !slices.ContainsFunc(fixtures(templates), func(name string) bool { return slices.Contains(offers, name) }) {
			continue
		}
		at := slices.IndexFunc(c.Operations(), func(o openapi.Operation) bool { return o.Name() == step.Op || o.ID != "" && o.ID == step.Op })
		if at < 0 {
			return nil, c.errorAt(fmt.Errorf("%s has no operation %q", cmp.Or(strings.Join(c.Spec.APIs(), " or "), c.File), step.Op), "setup", i, "op")
		}
		request, err := c.request(c.Operations()[at], step.Path, step.Body)
		if err != nil {
			return nil, c.errorAt(err, "setup", i)
		}
		templates += request.URL + request.Body
		steps = slices.Insert(steps, 0, engine.Setup{Request: request, Capture: step.Capture})
	}
	return steps, nil
}

// fixtures returns the names of the fixtures in a template.
func fixtures(template string) []string {
	var names []string
	for _, rest := range strings.Split(template, "{{")[1:] {
		placeholder, _, _ := strings.Cut(rest, "}}")
		if name, ok := strings.CutPrefix(strings.TrimSpace(placeholder), "fixture."); ok {
			names = append(names, name)
		}
	}
	return names
}

// request builds the template of an operation. What the contract leaves out comes from the OpenAPI examples.
func (c contract) request(o openapi.Operation, values map[string]string, bodyFile string) (r engine.Request, err error) {
	if c.Spec.Operations[o.Name()].MoneyMoving && !c.Spec.Probe.Safe {
		return r, unprobed{fmt.Errorf("%s moves money; set probe.safe to true if no real money moves on the target", o.Name())}
	}
	r = engine.Request{Method: o.Method, Header: map[string]string{}}
	path, query := o.Path, url.Values{}
	for name, value := range values {
		path = strings.ReplaceAll(path, "{"+name+"}", value)
	}
	if c.API.State != service.Present && (o.Method == "" || strings.Contains(strings.ReplaceAll(path, "{{", ""), "{")) {
		return r, unprobed{fmt.Errorf("without an OpenAPI document, list %s as \"METHOD /path\", and give each {parameter} a value under path", o.Name())}
	}
	for _, p := range o.Parameters {
		switch example := openapi.Example(p); {
		case p.In == "path" && values[p.Name] == "" && example == "":
			return r, unprobed{fmt.Errorf("the path parameter %s of %s has no example; give it a value under path", p.Name, o.Name())}
		case p.In == "path":
			path = strings.ReplaceAll(path, "{"+p.Name+"}", url.PathEscape(example))
		case !p.Required || example == "":
		case p.In == "query":
			query.Set(p.Name, example)
		case p.In == "header" && !strings.EqualFold(p.Name, service.KeyHeader):
			r.Header[p.Name] = example
		}
	}
	r.URL = strings.TrimSuffix(c.base+"/"+strings.TrimPrefix(path, "/")+"?"+query.Encode(), "?")
	mediaType, example, err := openapi.Body(o)
	if mediaType != "" {
		r.Header["Content-Type"] = mediaType
	}
	switch r.Body = example; {
	case bodyFile != "":
		r.Body, err = c.body(bodyFile)
	case err != nil:
		err = unprobed{fmt.Errorf("%s: %w; name a template under body", o.Name(), err)}
	}
	return r, err
}

func (c contract) body(name string) (string, error) {
	return readBody(name, func() (fs.File, error) { return c.files.Open(c.Resolve(name)) })
}
