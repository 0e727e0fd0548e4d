package policy

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/text/password"
)

// ChangedContracts reads the contracts of one side that the change touches, and returns
// the findings about those that cannot be read.
func (p *Policy) ChangedContracts(c *change.Change, side fs.FS) ([]*service.Contract, []evctl.Finding, error) {
	if !c.Touches(p.IsPolicyFile) {
		return nil, nil, nil
	}
	files, err := contracts.Files(side, p.Config.Contracts, decide.GuessesContracts(p.Config), p.Config.Consumers...)
	if err != nil {
		return nil, nil, err
	}
	return contracts.Declared(side, slices.DeleteFunc(files, func(file string) bool { return !c.Paths[file] }))
}

// Counterpart returns the contract of the same service, or else the one in the same file.
func Counterpart(c *service.Contract, others []*service.Contract) *service.Contract {
	var sameFile *service.Contract
	for _, other := range others {
		if other.Metadata.Name == c.Metadata.Name {
			return other
		}
		if other.File == c.File {
			sameFile = other
		}
	}
	return sameFile
}

// WeakenedContracts reports the contracts that promise less than on the base branch, and counts
// those that are deleted.
func (p *Policy) WeakenedContracts(c *change.Change) (found []evctl.Finding, deleted int, err error) {
	before, _, err := p.ChangedContracts(c, c.Base.Files)
	if err != nil || len(before) == 0 {
		return nil, 0, err
	}
	after, invalid, err := p.ChangedContracts(c, c.Head.Files)
	if err != nil {
		return nil, 0, err
	}
	for _, was := range before {
		now, weakened := Weakenings(c, was, after)
		if now == nil {
			if slices.ContainsFunc(invalid, func(f evctl.Finding) bool { return f.Position.File == was.File }) {
				continue
			}
			deleted++
			if p.deletesCode(c, was) {
				continue
			}
		}
		found = append(found, weakened...)
	}
	return found, deleted, nil
}

// deletesCode reports whether a service has source files, and a change deletes them all. Code that moves is not deleted.
func (p *Policy) deletesCode(c *change.Change, was *service.Contract) (deletes bool) {
	isSource := func(file string) bool { return change.IsCode(file) || codefacts.OtherLanguage(file) != "" }
	folder := change.Nearest(was.File, func(folder string) bool { return change.HasFile(c.Base.Files, folder, isSource) })
	serviceOf := services.OfCode(cmp.Or(p.Base, p.Config), c.Base.Files)
	isOwn := func(file string) bool {
		return isSource(file) && (serviceOf(file) == was.Metadata.Name || change.IsBelow(file, folder) && serviceOf(file) == "")
	}
	added := map[string]bool{}  // git sees no move if the file is untracked or rewritten
	gained := map[string]bool{} // nor if the file is split, or joins another one
	for file := range c.Paths {
		if isSource(file) {
			before := sourceLines(c.Base.Files, file)
			for line := range sourceLines(c.Head.Files, file) {
				gained[line] = gained[line] || !before[line]
			}
		}
		added[path.Base(file)] = added[path.Base(file)] || !change.Exists(c.Base.Files, file)
	}
	for file := range c.Paths {
		if isOwn(file) && (c.Moves[file] != "" || added[path.Base(file)] || mostlyIn(sourceLines(c.Base.Files, file), gained)) {
			return false
		}
		deletes = deletes || isOwn(file)
	}
	return deletes && !change.HasFile(c.Unignored, ".", isOwn)
}

// sourceLines returns the lines of a file without their indentation. A missing file has none.
func sourceLines(files fs.FS, file string) map[string]bool {
	data, _ := fs.ReadFile(files, file)
	lines := map[string]bool{}
	for line := range strings.Lines(string(data)) {
		lines[strings.TrimSpace(line)] = true
	}
	return lines
}

// mostlyIn reports whether others has more than half of the lines, by length.
func mostlyIn(lines, others map[string]bool) bool {
	var shared, all int
	for line := range lines {
		all += len(line)
		if others[line] {
			shared += len(line)
		}
	}
	return 2*shared > all
}

// A weakening collects what one contract no longer promises.
type weakening struct {
	name  string
	now   *service.Contract
	found []evctl.Finding
}

// Weakenings compares a contract of the base branch with its counterpart among the change's,
// which is nil if there is none.
func Weakenings(c *change.Change, was *service.Contract, after []*service.Contract) (now *service.Contract, found []evctl.Finding) {
	w := weakening{name: was.Metadata.Name, now: Counterpart(was, after)}
	if w.now == nil {
		w.report(evctl.Position{File: was.File}, "", "deleted", "the contract of %s was deleted, so the service is no longer checked", w.name)
	} else {
		w.compare(withRenamedOperations(c, was.Spec, w.now), w.now.Spec, BaseOperations(c, was, w.now))
	}
	return w.now, w.found
}

// A setting is a place in a contract. Its names identify list entries by topic or callee,
// so that reordering keeps fingerprints; its keys give their indexes.
type setting struct {
	names []string
	keys  []any
}

func (s setting) in(names ...string) setting {
	for _, name := range names {
		s = s.entry(name, name)
	}
	return s
}

func (s setting) entry(name string, key any) setting {
	return setting{append(slices.Clip(s.names), name), append(slices.Clip(s.keys), key)}
}

// report keys the finding by the new value, so that its exception covers no weaker one.
func (w *weakening) report(at evctl.Position, path, is, message string, args ...any) {
	f := contractrules.Weakened.At(at, message, args...)
	f.Subject = w.name
	f.Path = path
	f.Key = is
	f.Remedy = "restore the contract, or first merge an approved exception for this finding"
	w.found = append(w.found, f)
}

func (w *weakening) when(weaker bool, s setting, was, is string) {
	if weaker {
		was, is = cmp.Or(was, "not set"), cmp.Or(is, "not set")
		w.report(w.now.Position(s.keys...), "/"+strings.Join(s.names, "/"), is,
			"%s of %s was %s on the base branch, and is %s now", strings.Join(s.names, "."), w.name, was, is)
	}
}

func (w *weakening) flag(s setting, was, is bool) { w.when(was && !is, s, "true", "not true") }

func (w *weakening) named(s setting, was, is string) { w.when(was != "" && is == "", s, was, is) }

// files accepts a renamed file, which keeps the length of the list.
func (w *weakening) files(s setting, was, is []string) {
	w.when(len(is) < len(was), s, strings.Join(was, ", "), strings.Join(is, ", "))
}

// level compares by a list of values below the default, the weakest last.
func (w *weakening) level(s setting, was, is string, weaker ...string) {
	w.when(slices.Index(weaker, is) > slices.Index(weaker, was), s, was, is)
}

func (w *weakening) duration(s setting, was, is service.Duration) {
	now := ""
	if is.Set {
		now = is.String()
	}
	w.when(is.Duration < was.Duration, s, was.String(), now)
}

func (w *weakening) compare(was, is service.Spec, operations map[string]BaseOperation) {
	spec := setting{keys: []any{"spec"}}
	w.files(spec.in("openapi"), was.APIs(), is.APIs())
	w.named(spec.in("metrics"), cmp.Or(was.Metrics.File, password.Bare(was.Metrics.Scrape)), cmp.Or(is.Metrics.File, is.Metrics.Scrape))
	if len(is.Publishes) >= len(was.Publishes) && len(is.Consumes) >= len(was.Consumes) { // a log may go with its subject; package contracts guards its failures
		w.files(spec.in("evidence"), was.Evidence, is.Evidence)
	}
	w.files(spec.in("retries"), retryFiles(was.Retries), retryFiles(is.Retries))
	w.files(spec.in("stores"), migrations(was), migrations(is))
	w.idempotency(spec.in("idempotency"), was.Idempotency, is.Idempotency)
	for _, id := range slices.Sorted(maps.Keys(operations)) { // a new operation weakens nothing
		at := spec.in("operations", id)
		old := was.Operations[id]
		now := is.Operations[id]
		w.flag(at.in("moneyMoving"), old.MoneyMoving, now.MoneyMoving)
		w.named(at.in("sideEffects"), old.SideEffects, now.SideEffects)
		w.level(at.in("tier"), old.Tier, now.Tier, "best_effort")
		w.calls(at, old.Calls, now.Calls)
		if old.Idempotency.TTL.Set || now.Idempotency.TTL.Set {
			old.Idempotency.TTL = cmp.Or(old.Idempotency.TTL, was.Idempotency.TTL)
			now.Idempotency.TTL = cmp.Or(now.Idempotency.TTL, is.Idempotency.TTL)
		}
		if operations[id].IsOpen { // package servicecheck guards a first classification as none
			old.Idempotency.Mode = now.Idempotency.Mode
		}
		if old.Idempotency.Mode != "" || now.Idempotency.Mode != "" {
			old.Idempotency.Mode = cmp.Or(old.Idempotency.Mode, was.Idempotency.Mode)
			now.Idempotency.Mode = cmp.Or(now.Idempotency.Mode, is.Idempotency.Mode)
		}
		w.idempotency(at.in("idempotency"), old.Idempotency, now.Idempotency)
	}
	pairEntries(spec.in("publishes"), was.Publishes, is.Publishes, func(p service.Publication) string { return p.Topic }, func(at setting, old, now service.Publication) {
		w.files(at.in("samples"), old.Samples, now.Samples)
		w.named(at.in("connector"), old.Connector, now.Connector)
	})
	pairEntries(spec.in("consumes"), was.Consumes, is.Consumes, func(s service.Subscription) string { return s.Topic }, func(at setting, old, now service.Subscription) {
		w.flag(at.in("sideEffecting"), old.SideEffecting, now.SideEffecting)
		if now.Topic == "" {
			return // one finding is enough for a removed entry
		}
		if now.Dedupe.Mode == old.Dedupe.Mode || now.Dedupe.Mode == "" { // other modes need no retention
			w.duration(at.in("dedupe", "retention"), old.Dedupe.Retention, now.Dedupe.Retention)
		}
		w.duration(at.in("redelivery"), old.Redelivery, now.Redelivery)
		w.duration(at.in("replayWindow"), old.ReplayWindow, now.ReplayWindow)
		w.calls(at, old.Calls, now.Calls)
	})
}

func (w *weakening) idempotency(at setting, was, is service.Idempotency) {
	w.level(at.in("mode"), was.Mode, is.Mode, "natural_key", "webhook", "none")
	w.duration(at.in("ttl"), was.TTL, is.TTL)
	w.duration(at.in("record", "retention"), was.Record.Retention, is.Record.Retention)
}

func (w *weakening) calls(at setting, was, is []service.Call) {
	pairEntries(at.in("calls"), was, is, func(c service.Call) string { return c.To }, func(at setting, old, now service.Call) {
		w.flag(at.in("sideEffect"), old.SideEffect, now.SideEffect)
	})
}

// pairEntries visits each old entry of a list with the new one of the same name, or
// with the zero value. Entries that share a name are paired in order.
func pairEntries[T any](list setting, was, is []T, name func(T) string, visit func(at setting, old, now T)) {
	indexes := map[string][]int{}
	for i, entry := range is {
		indexes[name(entry)] = append(indexes[name(entry)], i)
	}
	for _, old := range was {
		var now T
		index := len(is)
		if left := indexes[name(old)]; len(left) > 0 {
			index = left[0]
			now = is[left[0]]
			indexes[name(old)] = left[1:]
		}
		visit(list.entry(name(old), index), old, now)
	}
}

func retryFiles(r service.Retries) []string {
	return slices.Concat(r.Istio, r.Envoy, r.GatewayAPI, r.GRPC, r.Nginx)
}

func migrations(s service.Spec) (folders []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Stores)) {
		if folder := s.Stores[name].Migrations; folder != "" {
			folders = append(folders, "migrations in "+folder)
		}
	}
	return folders
}
