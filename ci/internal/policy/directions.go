package policy

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	allrules "github.com/evctl/evctl/internal/app/rules"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/lint/catalog"
)

// A direction says in which way a key can loosen the gate: it returns what the change's
// value loosens against the base branch's. It only makes findings. The verdict does not
// depend on it, since the base branch's values check the change too: see package stricter.
type direction func(c *change.Change, was, is any) []loosening

// A loosening is a value under which more passes.
type loosening struct {
	below   string // the entry of a map; empty for the key itself
	was, is string
}

// A configKey is a key of evctl.yaml.
type configKey struct {
	scope     keyScope
	direction direction
}

// A keyScope says what a key means in the platform group's configuration: see [Standard].
type keyScope int

const (
	perRepository keyScope = iota // no effect, since the value describes one repository
	inStandard                    // each repository's value is compared with the group's value
	forFleet                      // the fleet uses the value, and compares nothing
)

// configDirections declares the scope and the direction of every key of evctl.yaml.
// The rows have no field names, so that the compiler demands both columns.
func configDirections() map[string]configKey {
	return map[string]configKey{
		"version":        {forFleet, neutral},
		"registry.name":  {perRepository, bySubject},
		"registry.dir":   {perRepository, bySubject},
		"exclude":        {perRepository, bySubject},
		"schemas":        {perRepository, typed(layoutsDirection)},
		"import-roots":   {perRepository, dropped(func(c *change.Change, root string, _ []string) bool { return change.Exists(c.Head.Files, root) })},
		"external":       {perRepository, neutral}, // what the base branch resolves never becomes opaque
		"published.tags": {perRepository, typed(tagsDirection)},

		"registry.url":           {perRepository, changedOnceSet},
		"registry.glue.registry": {perRepository, changedOnceSet},
		"registry.glue.region":   {perRepository, changedOnceSet},
		"registry.subject-name":  {perRepository, changed},
		"registry.context":       {perRepository, changed},

		"compatibility":      {inStandard, bySubject},
		"overrides":          {inStandard, bySubject},
		"semantics.policy":   {inStandard, bySubject},
		"semantics.formats":  {inStandard, ordered("annotate", "assert")},
		"semantics.protobuf": {inStandard, ordered("wire", "wire_json", "source")},
		"semantics.draft":    {perRepository, changed},

		"asyncapi.messages": {inStandard, ordered("sent", "all")},

		"coverage": {inStandard, typed(func(_ *change.Change, was, is string) []loosening {
			return loosenedIf(was == "full" && is != was, was, show(is))
		})},
		"git-url": {perRepository, neutral}, // only init reads it
		"bundles": {perRepository, dropped(losesFiles)},
		"upstream": {perRepository, dropped(func(c *change.Change, entry string, kept []string) bool {
			return len(kept) == 0 || losesFiles(c, entry, kept) || change.Exists(c.Head.Files, entry) && !change.MatchesAny(kept, entry)
		})},

		"event-types":       {perRepository, bySubject},
		"match-event-types": {inStandard, ordered("false", "true")},

		"envelope.version": {inStandard, changedOnceSet},
		"envelope.max-bytes": {inStandard, typed(func(_ *change.Change, was, is int) []loosening {
			return loosenedIf(is > was, strconv.Itoa(was), strconv.Itoa(is))
		})},
		"envelope.topics": {perRepository, neutral}, // the gate's samples have no topic
		"envelope.events": {perRepository, dropped(losesFiles)},
		"envelope.cloudevents.accept": {inStandard, typed(func(_ *change.Change, was, is *bool) []loosening {
			refused, accepts := was != nil && !*was, is == nil || *is
			return loosenedIf(refused && accepts, "false", "true or unset")
		})},
		"envelope.cloudevents.version-attribute":   {inStandard, changedOnceSet},
		"envelope.cloudevents.aggregate-attribute": {perRepository, changed},

		"lint.packages":       {inStandard, dropped(losesPackages)},
		"lint.exclude":        {inStandard, typed(lintExcludeDirection)},
		"lint.min-confidence": {inStandard, ordered("high", "medium", "low")},
		"lint.proof-steps": {inStandard, typed(func(_ *change.Change, was, is int) []loosening {
			return loosenedIf(is < was, strconv.Itoa(was), strconv.Itoa(is))
		})},
		"lint.sinks":       {inStandard, typed(sinksDirection)},
		"lint.jvm.enabled": {inStandard, ordered("false", "true")},
		"lint.jvm.strict":  {inStandard, ordered("false", "true")},
		"lint.jvm.classes": {perRepository, neutral}, // a source without a class is a finding
		"lint.jvm.jars":    {perRepository, dropped(func(*change.Change, string, []string) bool { return true })},
		"lint.jvm.exclude": {inStandard, typed(jvmExcludeDirection)},

		"lint.python.enabled": {inStandard, ordered("false", "true")},

		"contracts": {perRepository, dropped(losesFiles)},
		"consumers": {perRepository, dropped(func(c *change.Change, place string, kept []string) bool { return !c.MovedInto(place, kept) })},

		"org.topics":          {perRepository, otherFile},
		"org.replay":          {perRepository, otherFile},
		"org.quarantine":      {perRepository, otherFile},
		"org.replay-requests": {perRepository, dropped(losesFiles)},
		"org.regions":         {inStandard, dropped(func(*change.Change, string, []string) bool { return true })},
		"org.adopted":         {forFleet, typed(laterAdoption)},
		"org.approvers":       {forFleet, typed(approversDirection)},
		"org.follow":          {forFleet, changed}, // but see followDirection
		"org.calendar":        {forFleet, neutral}, // due dates of decisions; a pending exception waives nothing

		"org.require-exception-url": {forFleet, ordered("false", "true")},
		"org.max-exception-days": {forFleet, typed(func(_ *change.Change, was, is int) []loosening {
			return loosenedIf(was > 0 && (is == 0 || is > was), show(was), show(is))
		})},

		"exceptions.file":        {perRepository, neutral}, // approvals count only from the base branch's file
		"exceptions.same-change": {inStandard, ordered("allow", "deny")},
		"rules":                  {inStandard, typed(severitiesDirection)},
		"fail-on":                {inStandard, ordered("never", "error", "warning", "info")},

		"kafka": {forFleet, neutral}, // only evctl validate connects to brokers
	}
}

// A subjectKey is a key of subject.yaml.
type subjectKey struct {
	field string // of dir.Settings; empty if it has none
	direction
}

// subjectDirections declares the direction of every key of subject.yaml.
func subjectDirections() map[string]subjectKey {
	return map[string]subjectKey{
		"owner": {"Owner", neutral}, "description": {"Description", neutral}, "deprecated": {"Deprecated", neutral},
		"mode": {"Mode", bySubject}, "policy": {"Policy", bySubject}, "readers": {"Closed", bySubject},
		"message":     {"Message", changed},
		"encoding":    {"Encoding", changedOnceSet},
		"topic":       {"Topic", changedOnceSet},
		"remote-name": {"RemoteName", changed},
		"gaps":        {"Gaps", neutral}, // dir.Compare reports a removed version whatever the gaps
		"sunset":      {"Sunset", typed(func(_ *change.Change, was, is string) []loosening { return loosenedIf(is != "" && is < was, was, is) })},
		"retired":     {"Retired", bySubject}, // needs evidence or an exception
		"references":  {"", bySubject},        // those of published versions are immutable
	}
}

// neutral is a key that cannot make a finding go away.
func neutral(*change.Change, any, any) []loosening { return nil }

// bySubject is a key whose effect is compared for each subject, together with other
// keys: see LoosenedModes, MarkUncovered, loosenedTypes and dir.Compare.
func bySubject(*change.Change, any, any) []loosening { return nil }

// changed is a key whose values have no order.
func changed(_ *change.Change, was, is any) []loosening {
	return loosenedIf(was != is, show(was), show(is))
}

// changedOnceSet is changed for a key that checks nothing while it is unset.
func changedOnceSet(c *change.Change, was, is any) []loosening {
	if reflect.ValueOf(was).IsZero() {
		return nil
	}
	return changed(c, was, is)
}

// otherFile is changedOnceSet for a file, which may move.
func otherFile(c *change.Change, was, is any) []loosening {
	if moved, ok := c.Moves[was.(string)]; ok && moved == is {
		return nil
	}
	return changedOnceSet(c, was, is)
}

func ordered(fromLooseToStrict ...string) direction {
	return func(_ *change.Change, was, is any) []loosening {
		before, now := show(was), show(is)
		return loosenedIf(slices.Index(fromLooseToStrict, now) < slices.Index(fromLooseToStrict, before), before, now)
	}
}

// dropped is a list of inputs. loses reports whether the kept entries miss something
// that a dropped entry covered.
func dropped(loses func(c *change.Change, entry string, kept []string) bool) direction {
	return typed(func(c *change.Change, was, is []string) (out []loosening) {
		for _, entry := range was {
			if !slices.Contains(is, entry) && loses(c, entry, is) {
				out = append(out, loosening{was: "with " + entry, is: "without " + entry})
			}
		}
		return out
	})
}

func typed[T any](f func(c *change.Change, was, is T) []loosening) direction {
	return func(c *change.Change, was, is any) []loosening { return f(c, was.(T), is.(T)) }
}

func loosenedIf(looser bool, was, is string) []loosening {
	if !looser {
		return nil
	}
	return []loosening{{was: was, is: is}}
}

func show(value any) string {
	if text := fmt.Sprint(value); text != "" && text != "0" {
		return text
	}
	return "unset"
}

func severitiesDirection(_ *change.Change, was, is map[string]evctl.Severity) (out []loosening) {
	before, now := config.Config{Rules: was}, config.Config{Rules: is}
	for _, rule := range allrules.All() {
		if a, b := before.Severity(rule.ID, rule.Severity), now.Severity(rule.ID, rule.Severity); b < a {
			out = append(out, loosening{rule.ID, a.String(), b.String()})
		}
	}
	return out
}

func laterAdoption(_ *change.Change, was, is string) []loosening {
	const never = "never" // sorts after every date
	was, is = cmp.Or(was, never), cmp.Or(is, never)
	return loosenedIf(is > was, was, is)
}

// approversDirection allows the first approvers. Without the last one, loosenings
// would be warnings.
func approversDirection(_ *change.Change, was, is []string) (out []loosening) {
	if len(was) == 0 {
		return nil
	}
	name := func(person string) string {
		return strings.TrimPrefix(strings.ToLower(strings.Join(strings.Fields(person), "")), "@")
	}
	for _, person := range is {
		if !slices.ContainsFunc(was, func(known string) bool { return name(known) == name(person) }) {
			out = append(out, loosening{was: "without " + person, is: "with " + person})
		}
	}
	return append(out, loosenedIf(len(is) == 0, strings.Join(was, ", "), "empty")...)
}

// layoutsDirection compares the entries that have the same path. Lost paths are found
// by subject.
func layoutsDirection(c *change.Change, was, is []config.Layout) (out []loosening) {
	before := map[string]config.Layout{}
	for _, l := range slices.Backward(was) {
		before[l.Path] = l
	}
	for _, l := range is {
		old, ok := before[l.Path]
		for _, v := range [][3]string{{"since", old.Since, l.Since}, {"root", old.Root, l.Root}, {"message", old.Message, l.Message}} {
			of := v[0] + " of " + l.Path + ": "
			out = append(out, loosenedIf(ok && v[1] != v[2], of+show(v[1]), of+show(v[2]))...)
		}
	}
	return out
}

// sinksDirection allows new publishes and writes. Other effects can excuse a publish.
func sinksDirection(_ *change.Change, was, is []catalog.Sink) (out []loosening) {
	has := func(list []catalog.Sink, sink catalog.Sink) bool {
		entry, _ := sink.Entry()
		return slices.ContainsFunc(list, func(other catalog.Sink) bool {
			same, _ := other.Entry()
			return reflect.DeepEqual(entry, same)
		})
	}
	for _, sink := range was {
		out = append(out, loosenedIf(!has(is, sink), "with "+sink.Match, "without that entry for "+sink.Match)...)
	}
	for _, sink := range is {
		adds := sink.Effect == "" || sink.Effect == string(catalog.Publish) || sink.Effect == string(catalog.Write)
		out = append(out, loosenedIf(!adds && !has(was, sink), "without that entry for "+sink.Match, "with "+sink.Match+" as "+sink.Effect)...)
	}
	return out
}

// jvmExcludeDirection refuses a new glob that hides a source of the base branch.
func jvmExcludeDirection(c *change.Change, was, is []string) (out []loosening) {
	if slices.Equal(was, is) {
		return nil
	}
	sources, _ := discover.Glob(c.Base.Files, []string{"**/*.java", "**/*.kt"})
	sources = slices.DeleteFunc(sources, config.JVM{Exclude: was}.Excludes)
	for _, glob := range is {
		hides := slices.ContainsFunc(sources, config.JVM{Exclude: []string{glob}}.Excludes)
		out = append(out, loosenedIf(hides, "without "+glob, "with "+glob)...)
	}
	return out
}

// losesFiles reports whether a glob matches a file, on either side, that no kept one matches.
func losesFiles(c *change.Change, glob string, kept []string) bool {
	before, _ := discover.Glob(c.Base.Files, []string{glob})
	now, _ := discover.Glob(c.Unignored, []string{glob})
	moves := c.Moves
	return slices.ContainsFunc(append(before, now...), func(file string) bool { return !change.MatchesAny(kept, cmp.Or(moves[file], file)) })
}

// losesPackages reports whether no kept pattern includes the packages of a pattern.
func losesPackages(c *change.Change, pattern string, kept []string) bool {
	folder := func(pattern string) string { return path.Clean(strings.TrimSuffix(pattern, "...")) }
	var folders []string
	for _, other := range kept {
		folders = append(folders, folder(other))
		if strings.HasSuffix(other, "...") && change.IsBelow(folder(pattern), folder(other)) {
			return false
		}
	}
	return !c.MovedInto(folder(pattern), folders)
}

// valueOf returns the field of a configuration at a key such as lint.packages.
func valueOf(c *config.Config, key string) reflect.Value {
	v := reflect.ValueOf(c).Elem()
	for name := range strings.SplitSeq(key, ".") {
		for field, value := range v.Fields() {
			if field.Tag.Get("yaml") == name {
				v = value
				break
			}
		}
	}
	return v
}

// tagsDirection allows only the removal of the key, and only if the base branch has every
// release. Another glob may miss future releases, whatever it matches today.
func tagsDirection(c *change.Change, was, is string) []loosening {
	looser := is != was && (is != "" || git.HasOtherTags(context.Background(), c.Repo, was, c.Base.Commit))
	return loosenedIf(looser, show(was), show(is))
}
