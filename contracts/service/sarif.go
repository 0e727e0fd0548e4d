package service

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// This file tells which rules a SARIF run checked, and whether it checked them completely.
//
// A run passes nothing if it has a notification of level warning or error, a result of kind open or
// review, a result without a rule, results in other files, or no member results. The same holds if
// the run was killed: by a signal, or with an exit code below 0 or above 127. The failures of such
// a run still count.
//
// A suppressed result is ignored, unless the suppression is rejected or under review. A rule that
// is switched off is ignored too, and so is a run that the analyzer marks as failed.

// enabledRules returns the rules that a run declares and does not switch off.
func enabledRules(run *jsondoc.Node) (ids []string) {
	for _, rule := range declaredRules(run) {
		id, enabled := rule.TextOf("id"), rule.Get("defaultConfiguration").Get("enabled")
		for _, invocation := range run.ItemsOf("invocations") {
			for _, override := range invocation.ItemsOf("ruleConfigurationOverrides") {
				if referredRule(run, override.Get("descriptor"), "", nil) == id {
					enabled = cmp.Or(override.Get("configuration").Get("enabled"), enabled)
				}
			}
		}
		if name := ruleName(id); strings.EqualFold(name, id) { // a part of a rule does not check all of it
			id = name
		}
		if !isFalse(enabled) {
			ids = append(ids, id)
		}
	}
	return ids
}

func declaredRules(run *jsondoc.Node) []*jsondoc.Node {
	return run.Get("tool").Get("driver").ItemsOf("rules")
}

func isFalse(n *jsondoc.Node) bool { return n != nil && n.Kind == jsondoc.Bool && !n.Bool }

// ruleName returns the clause or rule of evctl that an id starts with, in any case, as rec-005/part does.
// Semgrep puts the folder of its rules in front, as in rules.REC-005. Another id is kept.
func ruleName(id string) string {
	if m := regexp.MustCompile(`(?i)^(?:[\w.-]+\.)?(?:([a-z]+-\d+)|((?:rfc|lint)/[^/]+))(?:/|$)`).FindStringSubmatch(id); m != nil {
		return strings.ToUpper(m[1]) + strings.ToLower(m[2])
	}
	return id
}

// ruleOf returns the name of a result's rule, or "".
func ruleOf(run, result *jsondoc.Node) string {
	return ruleName(referredRule(run, result.Get("rule"), result.TextOf("ruleId"), result.Get("ruleIndex")))
}

// referredRule returns the id that a reference gives, unless an id or index stands beside it. The
// id of a result may add parts to that of its rule, as in REC-005/part.
func referredRule(run, reference *jsondoc.Node, id string, index *jsondoc.Node) string {
	rules := declaredRules(run)
	if id = cmp.Or(id, reference.TextOf("id")); id != "" {
		for whole := id; whole != ""; whole = whole[:max(strings.LastIndexByte(whole, '/'), 0)] {
			if i := slices.IndexFunc(rules, func(rule *jsondoc.Node) bool { return strings.EqualFold(rule.TextOf("id"), whole) }); i >= 0 {
				return rules[i].TextOf("id")
			}
		}
		return id
	}
	if index = cmp.Or(index, reference.Get("index")); index != nil && reference.Get("toolComponent") == nil {
		if i, err := strconv.Atoi(index.Text); err == nil && i >= 0 && i < len(rules) {
			return rules[i].TextOf("id")
		}
	}
	return ""
}

func isSuppressed(result *jsondoc.Node) bool {
	return slices.ContainsFunc(result.ItemsOf("suppressions"), func(s *jsondoc.Node) bool { return cmp.Or(s.TextOf("status"), "accepted") == "accepted" })
}

// gapOf says why a run may lack a result that the code deserves, or returns "". It continues a
// sentence that starts with the name of the file.
func gapOf(run *jsondoc.Node) string {
	if results := run.Get("results"); results == nil || results.Kind != jsondoc.Array {
		return "has no list of results, not even an empty one"
	}
	if len(run.Get("externalPropertyFileReferences").ItemsOf("results")) > 0 {
		return "keeps results in other files, which are not read"
	}
	for _, invocation := range run.ItemsOf("invocations") {
		if signal := invocation.TextOf("exitSignalName"); signal != "" || integer(invocation, "exitSignalNumber") != 0 {
			return "says that the analyzer was ended by " + cmp.Or(signal, "a signal")
		}
		if code := integer(invocation, "exitCode"); code < 0 || code >= 128 { // a shell adds 128 to the signal, and Python negates it
			return "says that the analyzer was killed: its exit code is " + strconv.Itoa(code)
		}
		// Analyzers report a file that they could not parse, or gave up on, as a warning, and still succeed.
		for _, n := range slices.Concat(invocation.ItemsOf("toolExecutionNotifications"), invocation.ItemsOf("toolConfigurationNotifications")) {
			if level := n.TextOf("level"); level != "none" && level != "note" {
				return "reports a problem of the analyzer: " + cmp.Or(messageOf(n), "it has no message")
			}
		}
	}
	for _, result := range run.ItemsOf("results") {
		switch kind, rule := result.TextOf("kind"), ruleOf(run, result); {
		case isSuppressed(result):
		case kind == "open" || kind == "review":
			return "leaves a result of " + cmp.Or(rule, "an unknown rule") + " undecided"
		case rule == "" && cmp.Or(kind, "fail") == "fail":
			return "has a result without a known rule"
		}
	}
	return ""
}

// integer returns a member that is a whole number, or 0.
func integer(n *jsondoc.Node, name string) (value int) {
	if i := n.Get(name); i != nil {
		value, _ = strconv.Atoi(i.Text)
	}
	return value
}

func messageOf(n *jsondoc.Node) string {
	line, _, _ := strings.Cut(n.Get("message").TextOf("text"), "\n")
	return line
}
