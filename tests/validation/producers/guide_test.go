package producers

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestGuideShowsTheTestedCode(t *testing.T) {
	var tested []string
	function := regexp.MustCompile(`(?ms)^func .*?^}\n`)
	for _, file := range []string{"validator.go", "franz.go", "sarama.go", "kafkago.go", "confluent/confluent.go"} {
		tested = append(tested, function.FindAllString(string(must(os.ReadFile(file))), -1)...)
	}
	if diff := cmp.Diff(strings.Join(tested, "\n"), strings.Join(guideBlocks("go"), "\n")); diff != "" {
		t.Errorf("(-tested +guide):\n%s", diff)
	}
}

func TestGuideShowsTheTestedConfiguration(t *testing.T) {
	tested := string(must(os.ReadFile(repository)))
	if !slices.ContainsFunc(guideBlocks("yaml"), func(block string) bool { return strings.Contains(tested, block) }) {
		t.Errorf("the guide's evctl.yaml is not in %s", repository)
	}
}

func guideBlocks(language string) (blocks []string) {
	guide := string(must(os.ReadFile("../../../docs/reference/kafka-clients.md")))
	for _, match := range regexp.MustCompile("(?s)```"+language+"[^\n]*\n(.*?)```").FindAllStringSubmatch(guide, -1) {
		blocks = append(blocks, match[1])
	}
	return blocks
}
