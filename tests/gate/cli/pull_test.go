package cli

import (
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

func TestPullAgreesWithOddRegistries(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.register("money-value", sr.TypeAvro, avroRecord("Money"))
	w.register("money-value", sr.TypeAvro, avroRecord("Money", "a"))
	w.register("money-value", sr.TypeAvro, avroRecord("Money", "a", "b"))
	w.must(w.client.DeleteSchema(t.Context(), "money-value", 2, sr.SoftDelete))
	w.register("orders-value", sr.TypeAvro, avroRecord("Order", "total:acme.Money"), "acme.Money=money-value@3")
	w.register("orders-key", sr.TypeAvro, `"string"`)
	w.register("Orders-value", sr.TypeAvro, avroRecord("Upper"))
	w.register("../up-value", sr.TypeAvro, avroRecord("Up"))
	w.register("broken-value", sr.TypeAvro, avroRecord("Broken", "a:string"))
	w.register("broken-value", sr.TypeAvro, avroRecord("Broken", "a:int"))
	w.must(w.client.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatFullTransitive}, "orders-value")[0].Err)

	agrees := func() { w.run(0, "evctl check --all", `broken.*retirement-unproven`, `(?m)^1 warning`) }
	w.run(0, "evctl registry pull", `broken: .*retired \[1\]`, `orders: 1 version, mode FULL_ALL`, `0_x004F_rders`, `skipped 1 subject .* orders-key`, `pulled 7 versions`)
	w.run(0, "cat schemas/events/orders/subject.yaml", `acme.Money=money@3`)
	agrees()
	w.commit()
	agrees()
	w.run(0, "evctl registry pull && git diff --exit-code", `pulled 0 versions`)
	w.run(0, "evctl registry push", `nothing to register`)

	w.write("schemas/events/orders/subject.yaml", "# ours\n"+w.read("schemas/events/orders/subject.yaml")+"owner: '@shop'\n")
	w.register("money-value", sr.TypeAvro, avroRecord("Money", "a", "b", "c"))
	w.register("orders-value", sr.TypeAvro, avroRecord("Order", "total:acme.Money"), "acme.Money=money-value@4")
	w.run(0, "evctl registry pull", `pulled 2 versions .* 2 of 5 subjects`)
	w.run(0, "cat schemas/events/orders/subject.yaml", `(?s)^# ours.*money@3.*2: \["acme.Money=money@4"\]\nowner`)
	agrees()
}

func TestPullKeepsWhatExists(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.register("a-value", sr.TypeAvro, avroRecord("A"))
	w.register("a-value", sr.TypeAvro, avroRecord("A", "x"))
	w.register("b-value", sr.TypeAvro, avroRecord("B"))
	w.register("c-value", sr.TypeAvro, avroRecord("C"))
	w.write("schemas/events/a/1.avsc", avroRecord("A", "x"))
	w.write("schemas/events/c", "in the way")
	w.commit()
	w.run(3, "evctl registry pull", `schemas/events/c: not a folder`)
	w.run(0, `test -z "$(git status --porcelain)" && rm schemas/events/c`)
	w.run(0, "evctl registry pull", `skipped 1 version of a-value`, `a/1.avsc is version 2 in the registry`, `pulled 2 versions`)
	w.run(0, "git diff --exit-code schemas/events/a/1.avsc && ! test -e schemas/events/a/2.avsc")
}

func TestPullOfNoSubjectThatFitsFails(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.register("acme.Order", sr.TypeAvro, avroRecord("Order"))
	w.run(2, "evctl registry pull", `acme.Order.*\{subject\}-value`)
}

func TestPullWritesNothingAfterAFault(t *testing.T) {
	t.Parallel()
	for _, f := range faults() {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkspace(t, "")
			w.register("a-value", sr.TypeAvro, avroRecord("A"))
			w.register("b-value", sr.TypeAvro, avroRecord("B"))
			w.fail(func(out http.ResponseWriter, r *http.Request) bool {
				hit := strings.HasPrefix(r.URL.Path, "/subjects/b-value/")
				if hit {
					f.answer(out, r)
				}
				return hit
			})
			w.run(3, "evctl registry pull"+f.flags, f.says, `b-value`)
			w.run(0, "! test -e schemas")
		})
	}
}
