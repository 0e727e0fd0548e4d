// Package probe is evctl probe: it builds the input of the engine (internal/rfc/probe) from flags
// or from a contract, and turns its results into findings and evidence. Call [Prepare].
package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/rfc/evidence"
	engine "github.com/evctl/evctl/internal/rfc/probe"
	"github.com/evctl/evctl/internal/syntax/textenc"
	"github.com/evctl/evctl/internal/text/password"
)

// The environment variables. A contract may name others for the tokens.
const (
	TokenEnv      = "EVCTL_PROBE_TOKEN"
	OtherTokenEnv = "EVCTL_PROBE_OTHER_TOKEN"
	DatabaseEnv   = "EVCTL_PROBE_DATABASE_URL"
)

// A Request is the command line.
type Request struct {
	Dir, URL string
	Contract string     // a file; contract.yaml if empty
	Single   *Operation // if set, no contract is read

	Only               []string
	Rounds, MaxEffects int
	OtherKeys          int
	Lease, KeyAge      time.Duration
	Stub, Restart      string
	Evidence           string
	Strict             bool // an inconclusive test is an error
	PlanOnly           bool // credentials may be missing
}

// An Operation is described by flags alone.
type Operation struct {
	Method, ID, Mutate    string
	Body, BusinessError   string // files
	CountGet, CountSQL    string
	Headers, StallHeaders []string // "Name: value"
	Volatile              []string
	TTL                   time.Duration
}

// A Job is a checked request. Nothing that has an effect has been sent.
type Job struct {
	Plan engine.Plan
	// Warning says why a full run will write no evidence, or is empty.
	Warning string

	request  Request
	config   engine.Config
	subjects []subject // also those that are not probed
	service  string
	folder   string   // of the contract
	evidence []string // the files to write
	inputs   []string // the files that the contract names, relative to its folder
	gone     func(item string) bool
	sharers  map[string][]string
	kind     evidence.Kind // FullReplay if the subjects are consumers
	tests    []engine.Test
	observed []evidence.Observation
	store    string // whose tables are read from the database, if any
	database database
	broker   broker
}

// A subject is an operation as reports name it.
type subject struct {
	name string
	at   evctl.Position
	// excluded is the result of all tests of an operation that is not probed.
	excluded *engine.Result
	// endpoint is nil without a contract.
	endpoint *service.Endpoint
	topic    string // of a consumer
	evidence string // the file of its results, if any
}

// Prepare reads the files and the environment, and checks the target. Its only request is the GET of an
// OpenAPI document that the contract names by a URL, and none for a plan. An error is the caller's mistake.
func Prepare(ctx context.Context, r Request) (*Job, error) {
	if r.Rounds < 1 || r.MaxEffects < 0 || r.OtherKeys < 0 || r.Lease < 0 || r.KeyAge < 0 || r.Single != nil && r.Single.TTL < 0 {
		return nil, errors.New("--rounds must be at least 1, and --max-effects, --other-keys, --key-age, --lease and --ttl must not be negative")
	}
	j := &Job{request: r, config: engine.Config{Rounds: r.Rounds, OtherKeys: r.OtherKeys, MaxEffects: r.MaxEffects, Stub: r.Stub}}
	j.config.Waits.Earlier = r.KeyAge
	j.kind, j.tests = evidence.Probe, engine.Tests()
	if strings.HasPrefix(r.URL, brokerScheme) && r.Single == nil {
		j.kind, j.tests = evidence.FullReplay, engine.ConsumerTests()
	}
	for _, id := range r.Only {
		i := slices.IndexFunc(j.tests, func(t engine.Test) bool { return strings.EqualFold(t.ID, strings.TrimSpace(id)) })
		if i < 0 {
			return nil, fmt.Errorf("--only: unknown test %q, want one of %s", id, strings.Join(idsOf(j.tests), ", "))
		}
		j.config.Only = append(j.config.Only, j.tests[i].ID)
	}
	if r.Restart != "" {
		j.config.Restart = func(ctx context.Context) error { return restart(ctx, r.Dir, r.Restart) }
	}
	var err error
	if r.Single != nil {
		err = j.fromFlags(*r.Single)
	} else {
		err = j.fromContract(ctx)
	}
	if err == nil {
		j.Plan, err = engine.NewPlan(j.config)
	}
	if errors.Is(err, engine.ErrNotAllowed) {
		return nil, fmt.Errorf("%w; list it in a contract's probe.targets, with the environment test or staging", err)
	} else if err != nil {
		return nil, err
	}
	for _, s := range j.subjects {
		if s.excluded != nil {
			j.Plan.Steps = append(j.Plan.Steps, engine.Step{Test: j.tests[0], Operation: s.name, NotRun: s.excluded.Reason})
		}
	}
	return j, nil
}

// TestIDs lists the values of --only.
func TestIDs() []string { return idsOf(append(engine.Tests(), engine.ConsumerTests()...)) }

func idsOf(tests []engine.Test) (ids []string) {
	for _, t := range tests {
		if !slices.Contains(ids, t.ID) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

func (j *Job) fromFlags(f Operation) error {
	o := engine.Operation{ID: f.ID, Mutate: f.Mutate, Volatile: f.Volatile, TTL: f.TTL, Lease: j.request.Lease}
	o.Method, o.URL = strings.ToUpper(cmp.Or(f.Method, "POST")), j.request.URL
	origin, path := splitURL(o.URL)
	if _, err := url.Parse(origin); err != nil && password.In(o.URL) { // the path may be the rest of the password
		return errors.New("the URL holds a credential; pass it in an environment variable")
	}
	o.Name = o.Method + " " + path
	read := func(name string) (string, error) {
		return readBody(name, func() (fs.File, error) { return os.Open(j.path(name)) })
	}
	var errs [7]error
	o.Body, errs[0] = read(f.Body)
	o.BusinessError, errs[1] = read(f.BusinessError)
	o.Header, errs[2] = parseHeaders("--header", f.Headers)
	o.StallHeader, errs[3] = parseHeaders("--stall-header", f.StallHeaders)
	get, pointer, _ := strings.Cut(f.CountGet, "#")
	o.Counter, errs[4] = j.counter(origin, get, pointer, f.CountSQL)
	j.config.Identity, errs[5] = identity(service.ProbeAuth{}, TokenEnv)
	j.config.OtherIdentity, errs[6] = identity(service.ProbeAuth{}, OtherTokenEnv)
	j.config.Operations = []engine.Operation{o}
	j.subjects = []subject{{name: o.Name}}
	if f.Body != "" && filepath.IsLocal(f.Body) {
		j.subjects[0].at = evctl.Position{File: filepath.ToSlash(filepath.Clean(f.Body)), Line: 1, Column: 1}
	}
	return errors.Join(errs[:]...)
}

// splitURL splits a URL template. It drops the query, which may hold a credential.
func splitURL(template string) (origin, path string) {
	template, _, _ = strings.Cut(template, "?")
	scheme, rest, _ := strings.Cut(template, "://")
	host, path, _ := strings.Cut(rest, "/")
	return scheme + "://" + host, "/" + path
}

func parseHeaders(flag string, lines []string) (map[string]string, error) {
	var headers map[string]string
	for i, line := range lines {
		name, value, ok := strings.Cut(line, ":")
		if !ok || strings.TrimSpace(name) == "" {
			return nil, fmt.Errorf("%s: value %d has no name, want 'Name: value'", flag, i+1) // the value may be a secret
		}
		if headers == nil {
			headers = map[string]string{}
		}
		headers[strings.TrimSpace(name)] = strings.TrimSpace(value)
	}
	return headers, nil
}

// counter puts base before a get that is only a path.
func (j *Job) counter(base, get, pointer, query string) (engine.Counter, error) {
	switch {
	case query != "" && get != "":
		return engine.Counter{}, errors.New("effects are counted by a GET or by SQL; give only one")
	case query != "":
		return engine.Counter{Query: query, SQL: j.database.count}, j.database.configure(j.request.PlanOnly)
	case strings.HasPrefix(get, "/"):
		get = base + get
	}
	return engine.Counter{Get: get, Pointer: pointer}, nil
}

// identity has no secret if the variable is not set.
func identity(auth service.ProbeAuth, defaultEnv string) (engine.Identity, error) {
	id := engine.Identity{Header: "Authorization", Env: cmp.Or(auth.TokenEnv, defaultEnv)}
	switch strings.ToLower(auth.Type) {
	case "", "bearer":
		id.Prefix = "Bearer "
	case "basic":
		id.Prefix = "Basic "
	case "apikey":
		id.Header = "X-API-Key"
	default:
		return engine.Identity{}, fmt.Errorf("the type %q is not supported, want bearer, basic or apikey", auth.Type)
	}
	id.Secret = strings.TrimSpace(os.Getenv(id.Env))
	return id, nil
}

// readBody reads a template. An empty name is an empty body.
func readBody(name string, open func() (fs.File, error)) (string, error) {
	if name == "" {
		return "", nil
	}
	file, err := open()
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, service.MaxFileBytes+1))
	if err != nil {
		return "", err
	}
	if len(text) > service.MaxFileBytes {
		return "", fmt.Errorf("%s is over the limit of %d bytes for one body", name, service.MaxFileBytes)
	}
	if text, err = textenc.ToUTF8(text); err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return string(text), nil
}

func (j *Job) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(j.request.Dir, name)
}
