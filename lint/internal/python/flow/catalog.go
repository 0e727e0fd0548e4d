package flow

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

//go:embed catalog.txt
var catalogText string

// An effect is what a call does. The verbs insert, update, delete and merge are effects too.
type effect string

const (
	unknown    effect = ""
	none       effect = "none"
	read       effect = "read"
	save       effect = "save"    // inserts or updates the receiver
	add        effect = "add"     // inserts or updates the first argument
	execute    effect = "execute" // runs the statement in an argument
	commit     effect = "commit"  // writes the changed objects of a session
	outbox     effect = "outbox"
	publish    effect = "publish"
	job        effect = "job"
	mayPublish effect = "may-publish"
	broadcast  effect = "broadcast" // like may-publish, but nothing stores the message
	mayWrite   effect = "may-write"
	pay        effect = "pay"
	run        effect = "run"       // calls a function among the arguments
	onCommit   effect = "on-commit" // like run, but after the commit
	connect    effect = "connect"   // connects a function to a signal
	signal     effect = "signal"    // calls the functions that are connected to the receiver
	exit       effect = "exit"      // does not return
)

// An entry gives effects to the methods of some receivers. The file catalog.txt describes the fields.
type entry struct {
	library, named []pattern
	except         []pattern
	given, unless  []string
	effects        map[string]effect
	delegates      map[string][]string
}

// A pattern reports whether a text matches.
type pattern func(text string) bool

// newPattern returns a pattern that remembers its answers, since a program has few distinct receivers.
func newPattern(expression string) pattern {
	compiled, answers := regexp.MustCompile(expression), map[string]bool{}
	return func(text string) bool {
		if _, isKnown := answers[text]; !isKnown {
			answers[text] = compiled.MatchString(text)
		}
		return answers[text]
	}
}

type catalog struct {
	entries []*entry           // in the order of precedence
	customs map[string]pattern // the naming customs
}

func loadCatalog() catalog {
	var entries []*entry
	customs := map[string]pattern{}
	var e *entry
	for line := range strings.Lines(catalogText) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		if words[0] == "custom" {
			customs[words[1]] = newPattern(words[2])
			continue
		}
		if e == nil || line[0] != '\t' && len(e.effects) > 0 {
			e = &entry{effects: map[string]effect{}, delegates: map[string][]string{}}
			entries = append(entries, e)
		}
		for _, word := range words[1:] {
			switch words[0] {
			case "library":
				e.library = append(e.library, newPattern("^(?:"+word+")"))
			case "except":
				e.except = append(e.except, newPattern("^(?:"+word+")"))
			case "named":
				e.named = append(e.named, newPattern("(?i)"+word))
			case "given":
				e.given = append(e.given, word)
			case "unless":
				e.unless = append(e.unless, word)
			case "delegate":
				from, to, _ := strings.Cut(word, ":")
				e.delegates[from] = append(e.delegates[from], to)
			default:
				e.effects[word] = effect(words[0])
			}
		}
	}
	return catalog{entries: entries, customs: customs}
}

// lookup returns the effect of a call, and the methods to which the call delegates.
func (known catalog) lookup(c *call) (effect, []string) {
	firstWord, _, hasWords := strings.Cut(c.name, "_")
	names := []string{c.name, "*"}
	if hasWords {
		names = append(names, firstWord+"_*")
	}
	for _, e := range known.entries {
		for _, name := range names {
			if e.effects[name] != unknown && e.matches(c) {
				return e.effects[name], e.delegates[name]
			}
		}
	}
	return unknown, nil
}

func (e *entry) matches(c *call) bool {
	matchesPath := func(matches pattern) bool { return slices.ContainsFunc(c.paths, matches) }
	matchesName := func(matches pattern) bool {
		return c.receiver != nil && matches(sourceText(c.receiver)) || matchesPath(matches)
	}
	isExcluded := func(arg *syntax.Node) bool {
		if !arg.Is(syntax.Keyword) {
			return slices.Contains(e.unless, "*")
		}
		return slices.Contains(e.unless, arg.Text) || slices.Contains(e.unless, arg.Text+"="+arg.Value.Text)
	}
	isGiven := func(arg *syntax.Node) bool { return arg.Is(syntax.Keyword) && slices.Contains(e.given, arg.Text) }
	isKnown := slices.ContainsFunc(e.library, matchesPath) || slices.ContainsFunc(e.named, matchesName) || slices.ContainsFunc(c.args, isGiven)
	return isKnown && !slices.ContainsFunc(e.except, matchesPath) && !slices.ContainsFunc(c.args, isExcluded)
}
