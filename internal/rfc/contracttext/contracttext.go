// Package contracttext writes the text of a proposed service contract.
package contracttext

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// maxEntries is the limit of contracts for one list.
const maxEntries = 1000

// A Draft is what is known of a service.
type Draft struct {
	Name, Owner string
	OpenAPI     []string          // relative to the contract
	API         *openapi.Document // the operations of all documents; nil without OpenAPI
	Routes      []string          // "POST /path"; used without OpenAPI
	TTL         string            // of the code; used unless OpenAPI publishes one
	Comments    []string          // at the top of spec
	Incomplete  []string          // the lists that the owner must complete

	Stores, Idempotency, Retries, Publishes, Consumes []Entry
}

// An Entry is one line of YAML below a key of spec.
type Entry struct {
	Text, Comment string
	Open          bool // the owner must complete or confirm the line, so it is commented out
}

// Text returns the contract.
func (d Draft) Text() string {
	var b strings.Builder
	fmt.Fprintf(&b, `# The service contract, which evctl rfc checks against the standard.
# evctl schema contract prints the JSON Schema of this file.
apiVersion: evctl/v1
kind: Service
metadata: {name: %q, owner: %q}
spec:
`, d.Name, d.Owner)
	for _, comment := range d.Comments {
		fmt.Fprintf(&b, "  # %s\n", escape.Line(comment))
	}
	if len(d.Incomplete) > 0 {
		fmt.Fprintf(&b, "  incomplete: [%s] # remove each list that you have completed\n", strings.Join(d.Incomplete, ", "))
	}
	var names, optional []string
	add := func(method, name string) {
		switch method {
		case "PUT", "DELETE":
			optional = append(optional, name)
		case "POST", "PATCH":
			names = append(names, name)
		}
	}
	if d.API != nil {
		fmt.Fprintf(&b, "  openapi: %s\n", paths(d.OpenAPI))
		mutating := slices.DeleteFunc(slices.Clone(d.API.Operations), func(o openapi.Operation) bool { return o.Method != "POST" && o.Method != "PATCH" })
		if ttl := commonTTL(mutating); ttl != "" {
			d.Idempotency = append([]Entry{{Text: "ttl: " + ttl, Comment: "from the OpenAPI document"}}, d.Idempotency...)
			d.TTL = ""
		}
		for _, o := range d.API.Operations {
			add(o.Method, o.Name())
		}
	} else {
		for _, route := range d.Routes {
			method, _, _ := strings.Cut(route, " ")
			add(method, route)
		}
	}
	if d.TTL != "" {
		d.Idempotency = append([]Entry{{Text: "ttl: " + d.TTL, Comment: "from the middleware's options"}}, d.Idempotency...)
	}
	var operations []Entry
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		operations = append(operations, Entry{Text: strconv.Quote(name) + ": {}"})
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(optional))) {
		operations = append(operations, Entry{Text: strconv.Quote(name) + ": {idempotency: {mode: key}}", Open: true})
	}
	section(&b, "stores", d.Stores)
	section(&b, "idempotency", d.Idempotency)
	if len(operations) > 0 {
		b.WriteString("  # Set moneyMoving: true on operations that move money, and\n  # idempotency: {mode: none} on those that change nothing.\n")
	}
	if len(optional) > 0 {
		b.WriteString("  # A PUT or DELETE is not checked until it is listed. Uncomment each that moves money, publishes or calls out.\n")
	}
	if slices.ContainsFunc(names, func(name string) bool { return strings.Contains(strings.ToLower(name), "webhook") }) {
		b.WriteString("  # An inbound webhook sets idempotency: {mode: webhook, id: HEADER, column: TABLE.COLUMN}.\n")
	}
	section(&b, "operations", operations)
	section(&b, "retries", d.Retries)
	section(&b, "publishes", d.Publishes)
	section(&b, "consumes", d.Consumes)
	return b.String()
}

// paths writes one path as a string, and several as a list.
func paths(names []string) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, strconv.Quote(name))
	}
	if len(quoted) == 1 {
		return quoted[0]
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// section writes a key with its entries. The key is commented out if all its entries are.
func section(b *strings.Builder, key string, entries []Entry) {
	if len(entries) == 0 {
		return
	}
	if !slices.ContainsFunc(entries, func(e Entry) bool { return !e.Open }) {
		key = "# " + key
	}
	fmt.Fprintf(b, "  %s:\n", key)
	for i, e := range entries {
		if e.Open || i >= maxEntries {
			e.Text = "#   " + e.Text
		} else {
			e.Text = "  " + e.Text
		}
		if e.Comment != "" {
			e.Text += " # " + escape.Line(e.Comment)
		}
		fmt.Fprintf(b, "  %s\n", e.Text)
	}
}

// commonTTL returns the time to live that all operations publish, as a contract
// writes it; "" if they differ or publish none.
func commonTTL(operations []openapi.Operation) string {
	common := ""
	for i, o := range operations {
		ttl := duration(o.TTL.Value)
		if ttl == "" || i > 0 && ttl != common {
			return ""
		}
		common = ttl
	}
	return common
}

// duration turns PT72H and P3D into 72h and 3d; other forms of ISO 8601 into "".
func duration(iso string) string {
	number, unit := strings.CutPrefix(iso, "PT")
	suffix := "h"
	if !unit {
		number, unit = strings.CutPrefix(iso, "P")
		suffix = "d"
	}
	number, ends := strings.CutSuffix(number, strings.ToUpper(suffix))
	if n, err := strconv.Atoi(number); err != nil || n < 1 || !unit || !ends {
		return ""
	}
	return number + suffix
}
