package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// Incomplete reports code that lint could not analyse completely, such as a missing library.
var Incomplete = evctl.Rule{
	ID:       "lint/incomplete",
	Severity: evctl.Error,
	Doc: `The source of an imported database or broker library is not available, so the analysis is incomplete.

Without the library's types, its calls are recognized only by name, and calls through your own interfaces are missed.
evctl reads the module cache or the vendor directory and downloads nothing.

Run ` + "`go mod download`" + ` before ` + "`evctl lint`" + ` (in CI, restore the module cache), or vendor the dependencies. No C compiler
is needed: cgo files are read but not compiled. If go.sum lacks the library, run ` + "`go mod tidy`" + ` and commit go.sum.

This rule also reports each package that does not type-check, at its first error: as an error if changed code is in
the package or imports it, or if the base branch's package type-checks; otherwise as a warning. Such a package is
analysed as far as possible, and findings in the rest of it can be missed.

With ` + "`lint.jvm.enabled`" + `, a Java or Kotlin source without a fresh class is an error of this rule (one that the build leaves out, only if it changes): compile first. So is a
class file or a jar that cannot be read, which is a warning without that key.

A function that exceeds a limit of the analysis is a warning too: more than 2,000 calls, more than 200 levels of
nesting, or a cycle of calls that is too long to follow.

In Java and Kotlin, a method may have 2,000 calls and 32 levels of nesting. A class file may have 16 MiB, and a jar
100,000 classes with 256 MiB in total.

## Counts

Smaller gaps in the analysis are not findings. The report counts them, and ` + "`-v`" + ` lists the places. The first two counts
are always present. The other counts appear only if they are not zero.

| Count in JSON | Meaning |
|---|---|
| ` + "`unresolved-publish-calls`" + ` | calls that may publish and were not followed |
| ` + "`unresolved-write-calls`" + ` | calls whose names suggest a write and that were not followed; ` + "`-v`" + ` does not list them |
| ` + "`low-confidence-findings`" + ` | findings below ` + "`min-confidence`" + ` |
| ` + "`skipped-generated-files`" + ` | output of ent, protoc-gen-go and mock generators |
| ` + "`skipped-mocks`" + ` | types named like a mock, fake or stub that neither write nor publish |
| ` + "`skipped-test-packages`" + ` | packages that no other code imports, under a folder such as ` + "`test`" + `, ` + "`e2e`" + `, ` + "`testutil`" + ` or ` + "`mocks`" + ` |
| ` + "`truncated-functions`" + ` | functions that use more tables or database handles than lint tracks: 4 for one call, and 24 in all |
| ` + "`unfinished-proofs`" + ` | functions whose transactions were not followed within ` + "`lint.proof-steps`" + ` |
| ` + "`internal-errors`" + ` | proofs, packages and rules whose analysis failed through a defect of evctl; each is undecided |
| ` + "`unbuilt-files`" + ` | files in none of the analysed builds, such as those tagged ` + "`ignore`" + ` |
| ` + "`unanalysed-files`" + ` | files in other languages that import a broker's client and were not read |`,
}

func checkIncomplete(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for path, at := range p.Missing {
		f := Incomplete.At(at, "%s is imported but is not in the module cache, so its calls are recognized only by name", path)
		f.Subject, f.Path = path, path
		f.Remedy = "run go mod download"
		report(f, link.High)
	}
	for _, fn := range p.Funcs {
		if _, skipped := slices.BinarySearch(p.Skipped, fn.Key); skipped {
			f := fn.About(Incomplete.At(fn.Pos, "%s exceeds a limit of the analysis and was only partly analysed", fn.Display()))
			f.Severity, f.Remedy = evctl.Warning, "split the function or its cycle of calls, or review it manually"
			report(f, link.High)
		}
	}
}
