package metrics

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
)

// Registered returns the counters and gauges that Go files below a folder create with
// Prometheus's or OpenTelemetry's client under a literal name. Tests are skipped.
func Registered(files fs.FS, folder string) []Family {
	var out []Family
	_ = fs.WalkDir(files, folder, func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // an unreadable folder registers nothing
		case d.IsDir() && file != folder && discover.ForeignFolder(d.Name()+"/") != "":
			return fs.SkipDir
		case d.Type().IsRegular() && strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go"):
			if info, err := d.Info(); err == nil && info.Size() <= MaxBytes {
				out = append(out, registeredIn(files, file)...)
			}
		}
		return nil
	})
	return out
}

func registeredIn(files fs.FS, file string) (out []Family) {
	text, err := fs.ReadFile(files, file)
	if err != nil || !bytes.Contains(text, []byte("client_golang/prometheus")) && !bytes.Contains(text, []byte("go.opentelemetry.io/otel")) {
		return nil
	}
	fset := token.NewFileSet()
	tree, err := parser.ParseFile(fset, file, text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	ast.Inspect(tree, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 0 {
			if kind, name := instrument(call.Fun), metricName(call.Args[0]); kind != "" && name != "" {
				at := fset.Position(call.Pos())
				out = append(out, Family{Name: name, Type: kind, Position: evctl.Position{File: file, Line: at.Line, Column: at.Column}})
			}
		}
		return true
	})
	return out
}

// instrument returns the type of metric that a function such as NewCounterVec or
// Int64ObservableGauge creates, or "".
func instrument(function ast.Expr) string {
	selector, ok := function.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	switch name := selector.Sel.Name; {
	case strings.Contains(name, "Gauge"), strings.Contains(name, "UpDownCounter"):
		return "gauge"
	case strings.Contains(name, "Counter"):
		return "counter"
	}
	return ""
}

// metricName returns a string literal, or the name that Prometheus's options spell.
func metricName(argument ast.Expr) string {
	switch e := argument.(type) {
	case *ast.BasicLit:
		name, _ := strconv.Unquote(e.Value)
		return name
	case *ast.CompositeLit:
		parts := make([]string, 3)
		for _, element := range e.Elts {
			if pair, ok := element.(*ast.KeyValueExpr); ok {
				if key, ok := pair.Key.(*ast.Ident); ok {
					if i := slices.Index([]string{"Namespace", "Subsystem", "Name"}, key.Name); i >= 0 {
						parts[i] = metricName(pair.Value)
					}
				}
			}
		}
		return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "_")
	}
	return ""
}
