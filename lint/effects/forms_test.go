package effects_test

import (
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/devtools/ruletest"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/load"
)

// TestForms compares the three forms of one function with their golden dumps,
// and checks that the package comment shows that function and those dumps.
func TestForms(t *testing.T) {
	const file = "testdata/forms/place.txtar"
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	fn, source := summarizeExample(t, archive)
	dumps := map[string]string{
		"steps":   text(&effects.Package{Funcs: []*effects.Func{fn}}),
		"wiring":  wiringPrinter{source}.statement(wiring.Decode(fn.Wiring), ""),
		"lineage": dumpLineage(lineage.Decode(fn.Lineage)),
	}
	for name, dump := range dumps {
		ruletest.Compare(t, archive, name, dump)
		checkPackageCommentShows(t, dump)
	}
	checkPackageCommentShows(t, source[strings.Index(source, "func Place"):])
	if ruletest.Update() {
		if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// summarizeExample returns the summary of the function Place, and the source of its file.
func summarizeExample(t *testing.T, archive *txtar.Archive) (fn *effects.Func, source string) {
	dir := t.TempDir()
	for _, f := range archive.Files {
		if err := os.WriteFile(filepath.Join(dir, f.Name), f.Data, 0o644); err != nil {
			t.Fatal(err)
		}
		if f.Name == "place.go" {
			source = string(f.Data)
		}
	}
	known, err := catalog.Default()
	if err != nil {
		t.Fatal(err)
	}
	_, err = load.Load(t.Context(), load.Config{Dir: dir}, func(p *load.Package) {
		summary := effects.Summarize(p, effects.Config{Catalog: known, Own: p.Own, File: filepath.Base})
		for _, f := range summary.Funcs {
			if f.Key == "shop.Place" {
				fn = f
			}
		}
	})
	if err != nil || fn == nil {
		t.Fatalf("no summary of shop.Place: %v", err)
	}
	return fn, source
}

// checkPackageCommentShows fails unless a whole code block of doc.go equals the code.
func checkPackageCommentShows(t *testing.T, code string) {
	t.Helper()
	doc, err := parser.ParseFile(token.NewFileSet(), "doc.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	block := "\t" + strings.ReplaceAll(strings.TrimSuffix(code, "\n"), "\n", "\n\t")
	if !strings.Contains(doc.Doc.Text()+"\n", "\n\n"+block+"\n\n") {
		t.Errorf("doc.go lacks this code block:\n%s", block)
	}
}

// A wiringPrinter prints a statement on each line, and an expression as Op:Name(Kids).
// A Block is replaced by its statements, and the offset of a variable by the variable's name in the source.
type wiringPrinter struct{ source string }

func (p wiringPrinter) statement(n *wiring.Node, indent string) string {
	switch n.Op {
	case wiring.Block:
		return p.statements(n.Kids, indent)
	case wiring.Literal:
		var params []string
		for _, offset := range n.Names {
			params = append(params, p.variable(offset))
		}
		return fmt.Sprintf("%sLiteral:%s %v\n", indent, n.Name, params) + p.statements(n.Kids, indent+"  ")
	case wiring.Branch:
		out := indent + "Branch " + p.expression(&n.Kids[0]) + "\n" + p.statement(&n.Kids[1], indent+"  ")
		if otherwise := p.statement(&n.Kids[2], indent+"  "); otherwise != "" {
			out += indent + "else\n" + otherwise
		}
		return out
	}
	return indent + p.expression(n) + "\n"
}

func (p wiringPrinter) statements(nodes []wiring.Node, indent string) (out string) {
	for i := range nodes {
		out += p.statement(&nodes[i], indent)
	}
	return out
}

func (p wiringPrinter) expression(n *wiring.Node) string {
	name := n.Name
	switch n.Op {
	case wiring.Var, wiring.Define:
		name = p.variable(name)
	case wiring.Text:
		name = strconv.Quote(name)
	}
	out := nameIn(wiringOps, n.Op)
	if name != "" {
		out += ":" + name
	}
	if n.Sort != wiring.Any && n.Sort != wiring.Data {
		out += "/" + nameIn(wiringSorts, n.Sort)
	}
	var kids []string
	for i := range n.Kids {
		kids = append(kids, p.expression(&n.Kids[i]))
	}
	if len(kids) > 0 {
		out += "(" + strings.Join(kids, ", ") + ")"
	}
	return out
}

var identifierPattern = regexp.MustCompile(`^\w+`)

func (p wiringPrinter) variable(offset string) string {
	start, err := strconv.Atoi(offset)
	if err != nil {
		return offset
	}
	return identifierPattern.FindString(p.source[start:])
}

// dumpLineage prints a node on each line.
func dumpLineage(g lineage.Graph) string {
	var b strings.Builder
	for i, n := range g {
		fmt.Fprintf(&b, "%d: %s", i, nameIn(lineageOps, n.Op))
		if n.Text != "" {
			fmt.Fprintf(&b, " %q", n.Text)
		}
		switch n.Op {
		case lineage.Mix:
			fmt.Fprintf(&b, " %s", nameIn(lineageForms, lineage.Form(n.Index)))
		case lineage.Call:
			fmt.Fprintf(&b, " %s", nameIn(lineageClasses, lineage.Class(n.Index)))
		case lineage.Block, lineage.Loop, lineage.Choice:
			fmt.Fprintf(&b, " until %d", n.Index)
		case lineage.Param, lineage.Result, lineage.After, lineage.Return, lineage.Exit:
			fmt.Fprintf(&b, " #%d", n.Index)
		}
		if len(n.In) > 0 {
			fmt.Fprintf(&b, " <- %v", n.In)
		}
		if len(n.With) > 0 {
			fmt.Fprintf(&b, " with %v", n.With)
		}
		b.WriteString("\n")
	}
	return b.String()
}

// nameIn returns the name of a constant, or its number if the table lacks the constant.
func nameIn[K comparable](names map[K]string, constant K) string {
	if name, ok := names[constant]; ok {
		return name
	}
	return fmt.Sprint(constant)
}

// The names of the constants that the example uses.
var (
	wiringOps = map[wiring.Op]string{
		wiring.Opaque: "Opaque", wiring.Nil: "Nil", wiring.Text: "Text", wiring.Var: "Var", wiring.Func: "Func",
		wiring.Method: "Method", wiring.Call: "Call", wiring.Result: "Result", wiring.Operator: "Operator",
		wiring.Define: "Define", wiring.Assign: "Assign", wiring.Return: "Return",
	}
	wiringSorts = map[wiring.Sort]string{wiring.Tx: "Tx", wiring.Driver: "Driver"}
	lineageOps  = map[lineage.Op]string{
		lineage.Zero: "Zero", lineage.Const: "Const", lineage.Param: "Param", lineage.Mix: "Mix", lineage.Default: "Default",
		lineage.Call: "Call", lineage.Result: "Result", lineage.After: "After", lineage.Return: "Return", lineage.Exit: "Exit",
		lineage.Block: "Block", lineage.Box: "Box", lineage.Guard: "Guard", lineage.Choice: "Choice",
	}
	lineageForms   = map[lineage.Form]string{lineage.Blend: "Blend", lineage.List: "List", lineage.Concat: "Concat"}
	lineageClasses = map[lineage.Class]string{lineage.Opaque: "Opaque", lineage.Pure: "Pure", lineage.Random: "Random"}
)
