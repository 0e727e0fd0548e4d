package narrowing

import (
	"fmt"
	"strings"
)

// A setup is what a team has besides its schemas.
type setup struct{ hasConsumers, hasTags, hasRegistry bool }

var setups = []setup{{hasConsumers: true}, {hasTags: true}, {}, {hasRegistry: true}, {true, true, true}}

// settings returns the configuration and the contracts.
func (r repository) settings(a *author, config string) map[string]string {
	if r.hasTags {
		config += "published: {tags: 'v*'}\n"
	}
	if r.hasRegistry {
		config += fmt.Sprintf("registry: {url: %q, subject-name: '{subject}'}\n", r.registry.url)
	}
	files := map[string]string{"evctl.yaml": config}
	if r.hasConsumers {
		for _, name := range []string{"billing", "mail", "search"} {
			files[name+"/contract.yaml"] = a.contract(name)
		}
	}
	return files
}

// contract declares a consumer of some versions and fields of each subject.
func (a *author) contract(name string) string {
	text := fmt.Sprintf("apiVersion: evctl/v1\nkind: Service\nmetadata: {name: %s, owner: '@team'}\nspec:\n  consumes:\n", name)
	for _, subject := range fileNames {
		var reads []string
		for range pick(a, 0, 2, 5) {
			reads = append(reads, "/"+pick(a, memberNames...)+pick(a, "", "", "/"+pick(a, memberNames...)))
		}
		text += fmt.Sprintf("  - {topic: %s, events: {%[1]s: [%s]}, reads: [%s], replays: %t}\n",
			subject, pick(a, "1", "2", "1, 3", "4, 5, 6, 7, 8"), strings.Join(reads, ", "), a.oneIn(3))
	}
	return text
}

// publish may release and register the last commit. Now and then, the registry gets a version that git never has.
func (r repository) publish(a *author, tag func(name string)) {
	if r.hasTags && len(a.past) > 1 && a.oneIn(2) {
		return
	}
	if r.hasTags {
		tag(fmt.Sprint("v", len(a.past)))
	}
	if r.hasRegistry && !a.oneIn(4) {
		registered := *a
		if a.oneIn(12) {
			registered.apply(a.edit)
		}
		r.registry.register(registered.tree, pick(a, "BACKWARD", "FULL_TRANSITIVE", "FULL_TRANSITIVE"))
	}
}
