package dist

import (
	"encoding/base64"
	"slices"
	"testing"

	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

// checkLibraries installs the package of each language, and validates with the package's own binary.
func checkLibraries(t *testing.T, dist string) {
	jars, _ := drivers.Jars()
	t.Setenv("EVCTL_JARS", jars) // the shop has another home folder
	t.Run("hook of the jar", func(t *testing.T) { checkJarHook(t, dist+"/evctl-1.2.3.jar") })
	s := newShop(t)
	s.Commit("shop", "schemas/events/paid/1.json", `{"type": "object", "properties": {"amount": {"type": "integer"}}}`,
		"evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas}\nenvelope: {topics: {orders: {subject: paid}}}\n")
	s.sh(t, 0, "tar -C .. -xzf "+dist+"/"+name+".tar.gz && ../"+name+"/evctl bundle -o ../contracts.zip")

	line := func(value string) string {
		return "orders\t?\t" + base64.StdEncoding.EncodeToString([]byte(value)) + "\n"
	}
	input := line(`{"amount": 7}`) + line(`{"amount": "7"}`)
	want := []string{"valid", "invalid envelope/payload-valid /amount"}
	for _, language := range drivers.Languages() {
		t.Run(language.Name, func(t *testing.T) {
			got := language.FromRelease(t, dist).Lines(t, input, "verdicts", s.Path("contracts.zip"))
			if !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
