package runbook

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

const address = "https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#"

// A section is a part of the runbook, with the rules of the alerts that it names.
type section struct {
	anchor string
	rules  []rule
	steps  []string
}

type rule struct {
	Alert, Expr string
	Annotations map[string]string
}

// readPage fails unless each alert is in one section and links to it, and each section has an alert.
func readPage(t *testing.T) (sections []section) {
	page, err := os.ReadFile("../../../docs/operations/runbook.md")
	check(t, err)
	rules := readRules(t)
	for _, text := range strings.Split(string(page), "\n## ")[1:] {
		heading, _, _ := strings.Cut(text, "\n")
		s := section{anchor: strings.ReplaceAll(strings.ToLower(heading), " ", "-")}
		for _, name := range regexp.MustCompile("`(\\w+)`").FindAllStringSubmatch(regexp.MustCompile("(?m)^Alerts: .*").FindString(text), -1) {
			r, found := rules[name[1]]
			if !found {
				t.Fatalf("%s: no example has the alert %s, or an earlier section names it", heading, name[1])
			} else if got := r.Annotations["runbook_url"]; got != address+s.anchor {
				t.Errorf("%s has the runbook_url %q, want %s", r.Alert, got, address+s.anchor)
			}
			delete(rules, r.Alert)
			s.rules = append(s.rules, r)
		}
		if len(s.rules) == 0 {
			t.Fatalf("%s: the section names no alert", heading)
		}
		for _, block := range regexp.MustCompile("(?ms)^```sh\n(.*?)^```").FindAllStringSubmatch(text, -1) {
			s.steps = append(s.steps, strings.TrimSpace(block[1]))
		}
		sections = append(sections, s)
	}
	for name := range rules {
		t.Errorf("the alert %s has no section", name)
	}
	return sections
}

func readRules(t *testing.T) map[string]rule {
	files, err := filepath.Glob("../../../examples/*/deploy/*.y*ml")
	check(t, err)
	rules := map[string]rule{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		check(t, err)
		if !strings.Contains(string(text), "alert:") {
			continue
		}
		var parsed struct{ Groups []struct{ Rules []rule } }
		check(t, yaml.Unmarshal(text, &parsed))
		for _, group := range parsed.Groups {
			for _, r := range group.Rules {
				if _, twice := rules[r.Alert]; twice {
					t.Fatalf("%s: another alert has the name %s", file, r.Alert)
				}
				rules[r.Alert] = r
			}
		}
	}
	return rules
}

// fires evaluates the few forms of PromQL that the examples use, on one scrape of any job. All of a
// counter's value counts as its increase, and as its rate.
func (r rule) fires(t *testing.T, scrape string, now float64) bool {
	if form := ratioByClient.FindStringSubmatch(r.Expr); form != nil {
		return ratioFires(t, form, scrape)
	}
	form := regexp.MustCompile(`^(absent\()?(time\(\) - )?(?:max\(|max by \(\w+\) \(|sum\((?:increase|rate)\()?(\w+)\{job="\w+"\}(?:\[\w+\])?\)*(?: ([<>]) ([\de]+)\)?)?$`).FindStringSubmatch(r.Expr)
	if form == nil {
		t.Fatalf("%s: the test cannot evaluate %s", r.Alert, r.Expr)
	}
	absent, age, metric, operator := form[1] != "", form[2] != "", form[3], form[4]
	limit, _ := strconv.ParseFloat(form[5], 64) // empty without an operator
	for _, series := range regexp.MustCompile(`(?m)^`+metric+`(?:\{.*\})? (\S+)$`).FindAllStringSubmatch(scrape, -1) {
		value, err := strconv.ParseFloat(series[1], 64)
		if check(t, err); age {
			value = now - value
		}
		if operator == "" || operator == ">" && value > limit || operator == "<" && value < limit {
			return !absent
		}
	}
	return absent
}

const increaseByClient = `sum by \(client\) \(increase\((\w+)\{job="\w+"\}\[\w+\]\)\)`

// ratioByClient has four groups: a counter, its minimum, the counter that divides it, and the ratio's limit.
var ratioByClient = regexp.MustCompile(`^\(` + increaseByClient + ` > (\d+)\) / ` + increaseByClient + ` > ([\d.]+)$`)

func ratioFires(t *testing.T, form []string, scrape string) bool {
	parts, wholes := sumByClient(t, form[1], scrape), sumByClient(t, form[3], scrape)
	minimum, limit := number(t, form[2]), number(t, form[4])
	for client, part := range parts {
		if part > minimum && part/wholes[client] > limit {
			return true
		}
	}
	return false
}

func sumByClient(t *testing.T, metric, scrape string) map[string]float64 {
	sums := map[string]float64{}
	for _, series := range regexp.MustCompile(`(?m)^`+metric+`\{client="(.*?)".*\} (\S+)$`).FindAllStringSubmatch(scrape, -1) {
		sums[series[1]] += number(t, series[2])
	}
	return sums
}

func number(t *testing.T, text string) float64 {
	value, err := strconv.ParseFloat(text, 64)
	check(t, err)
	return value
}
