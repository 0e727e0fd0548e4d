package adopt

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestOffersToCompileEachOutermostBuild(t *testing.T) {
	files := fstest.MapFS{"orders/pom.xml": {}, "orders/mvnw": {}, "orders/core/pom.xml": {}, "stock/settings.gradle.kts": {}, "stock/app/build.gradle.kts": {}}
	const want = "(cd ./orders && ./mvnw -B compile) && (cd ./stock && gradle classes)"
	for host, steps := range map[string]int{"github": 4, "gitlab": 2} { // with the one in evctl.yaml
		s := &Survey{Root: t.TempDir(), Host: host, compile: compileCommand(files)}
		var p Plan
		s.planPipeline(&p, "v1")
		text := s.config("")
		for _, f := range p.Files {
			text += f.Text
		}
		if got := strings.Count(text, want); got != steps || !strings.Contains(text, "# lint: {jvm: {enabled: true, strict: true}}") {
			t.Errorf("%s: %q is offered %d times, want %d, with the key", host, want, got, steps)
		}
	}
}
