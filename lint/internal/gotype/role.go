package gotype

import (
	"cmp"
	"go/ast"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// Envelope is the key of evctl's envelope.
const Envelope = note.EnvelopePackage + ".Envelope"

// The roles of fields.
const (
	Body      = "B" // the bytes of any broker's message; also the kind of a method that returns them
	EventType = "T" // these three are fields of evctl's envelope
	Version   = "V"
	Payload   = "P"
)

// The kinds of calls.
const (
	Encodes      = "e" // Data as JSON, into its result or its writer
	EncodesOther = "g" // Data in a format that the tags of its type may tell
	Decodes      = "d" // the JSON in Data into Other
	DecodesOther = "f" // the same, but it is not encoding/json
	Keeps        = "k" // returns the content of Data
	Wraps        = "w" // returns a message with the body Data
	Publishes    = "m" // the message Data, or a list of them, to the topic Other
	Sends        = "b" // the body Data to the topic Other
	Offers       = "o" // the same, as far as the name of an interface's method says
	Subscribes   = "u" // its functions to the topic Other
	Inbox        = "i" // calls its function with the event types in the options Other
	Answers      = "a" // writes its arguments as an HTTP response
	Spends       = "s" // measures, logs or validates its arguments
)

// A Call is the role of a call. Data and Other are operands; 0 is the receiver.
type Call struct {
	Kind        string
	Data, Other int
}

// CallOf returns the role of a Call, or the zero value.
func CallOf(n *lineage.Node) Call {
	if len(n.Role) != 3 {
		return Call{}
	}
	return Call{n.Role[:1], int(n.Role[1]), int(n.Role[2])}
}

// FieldRole returns the role of a field, or "".
func (d *Describer) FieldRole(f types.Object) string {
	if d.isBody(f) {
		return Body
	}
	if f.Pkg() == nil || f.Pkg().Path() != note.EnvelopePackage {
		return ""
	}
	if t := f.Pkg().Scope().Lookup("Envelope"); t != nil {
		if own, _, _ := types.LookupFieldOrMethod(t.Type(), true, f.Pkg(), f.Name()); own == f {
			return map[string]string{"EventType": EventType, "SchemaVersion": Version, "Payload": Payload}[f.Name()]
		}
	}
	return ""
}

// CallRole returns the encoded role of a call, or "".
func (d *Describer) CallRole(e *ast.CallExpr, f *types.Func) string {
	if f.Pkg() == nil {
		return ""
	}
	var c Call
	own := d.Own(f.Pkg().Path())
	if !own && !strings.Contains(f.Pkg().Path(), ".") {
		c = standard(f)
	} else {
		c = d.library(e, f, own)
	}
	c.Kind = cmp.Or(c.Kind, d.fate(e, f))
	if isLibrary := !own && strings.Contains(f.Pkg().Path(), "."); c.Kind == "" && isLibrary {
		c = otherEncoder(f)
	}
	if c.Kind == "" {
		return ""
	}
	return c.Kind + string([]byte{byte(c.Data), byte(c.Other)})
}

// standard returns the role of a function of the standard library.
func standard(f *types.Func) Call {
	switch lineage.FuncKey(f) {
	case "encoding/json.Marshal", "encoding/json.MarshalIndent", "encoding/json.Encoder.Encode":
		return Call{Encodes, 1, 0}
	case "encoding/json.Unmarshal":
		return Call{Decodes, 1, 2}
	case "encoding/json.Decoder.Decode":
		return Call{Decodes, 0, 1}
	case "bytes.Buffer.Bytes", "bytes.Buffer.String", "strings.Builder.String":
		return Call{Keeps, 0, 0}
	case "encoding/json.NewDecoder", "bytes.NewReader", "bytes.NewBuffer", "bytes.NewBufferString", "strings.NewReader", "bufio.NewReader",
		"bytes.Clone", "slices.Clone", "bytes.TrimSpace", "bytes.Trim", "bytes.TrimLeft", "bytes.TrimRight", "bytes.TrimPrefix", "bytes.TrimSuffix",
		"io.ReadAll", "io/ioutil.ReadAll", "io.NopCloser", "io.LimitReader", "compress/gzip.NewReader", "compress/zlib.NewReader", "compress/flate.NewReader",
		"encoding/base64.Encoding.DecodeString", "encoding/base64.Encoding.EncodeToString":
		return Call{Keeps, 1, 0}
	}
	if f.Signature().Params().Len() == 2 && decodes(f.Signature()) {
		return Call{DecodesOther, 1, 2}
	}
	return Call{}
}

// decodes reports whether a function ends like Unmarshal: with bytes and an interface, and an error as its result.
func decodes(sig *types.Signature) bool {
	n := sig.Params().Len()
	return n >= 2 && sig.Results().Len() == 1 && isBytes(sig.Params().At(n-2).Type()) && types.IsInterface(sig.Params().At(n-1).Type())
}

// library returns the role of a function outside the standard library.
func (d *Describer) library(e *ast.CallExpr, f *types.Func, own bool) Call {
	sig, key := f.Signature(), lineage.FuncKey(f)
	n := sig.Params().Len()
	entry, _ := d.catalog.Lookup(f.FullName())
	topic := 0
	if i, ok := entry.Args[catalog.Topic]; ok && i >= 0 {
		topic = i + 1
	}
	abstract := sig.Recv() != nil && types.IsInterface(sig.Recv().Type())
	switch {
	case key == note.LibraryPackage+"/inbox.New", key == note.LibraryPackage+"/inbox.NewBatch":
		return Call{Inbox, 0, 2}
	case entry.Has(catalog.Consume), entry.Notes[note.Role] == note.RoleConsume:
		return Call{Subscribes, 0, topic}
	case entry.Has(catalog.Publish) && (abstract || !own): // the body of an own function shows more
		return d.publish(e, sig, entry, topic)
	case own && abstract:
		return d.offer(e, f)
	case own:
	case isLikeJSON(f.Pkg().Path()) && n > 0 && slices.Contains([]string{"Marshal", "MarshalIndent", "MarshalString", "MarshalToString"}, f.Name()):
		return Call{Encodes, 1, 0}
	case isLikeJSON(f.Pkg().Path()) && n == 2 && strings.HasPrefix(f.Name(), "Unmarshal"):
		return Call{Decodes, 1, 2}
	case d.isBody(f):
		return Call{Kind: Body}
	case f.Pkg().Name() == "aws" && (f.Name() == "String" || f.Name() == "ToString"):
		return Call{Keeps, 1, 0}
	case sig.Recv() == nil && n > 0 && sig.Results().Len() == 1 && isBytes(sig.Params().At(n-1).Type()) &&
		d.bodiesOf(f.Pkg()) != nil && d.hasBody(sig.Results().At(0).Type(), 0):
		return Call{Wraps, n, 0}
	case decodes(sig):
		return Call{DecodesOther, n - 1, n}
	}
	return Call{}
}

// isLikeJSON reports whether a library replaces encoding/json, with the same names and tags.
func isLikeJSON(path string) bool {
	return slices.Contains([]string{"github.com/bytedance/sonic", "github.com/goccy/go-json", "github.com/json-iterator/go", "github.com/segmentio/encoding/json"}, path)
}

func (d *Describer) publish(e *ast.CallExpr, sig *types.Signature, entry catalog.Entry, topic int) Call {
	if len(e.Args) == 0 || entry.Notes["job"] != "" || entry.Notes["reply"] != "" || entry.Notes["channel"] != "" {
		return Call{Kind: Spends}
	}
	message, ok := entry.Args[catalog.Message]
	if !ok || message < 0 || message >= len(e.Args) {
		message = len(e.Args) - 1
	}
	operand := min(message+1, sig.Params().Len())
	if d.hasBody(d.typeOf(e.Args[message]), 3) {
		return Call{Publishes, operand, topic}
	}
	return Call{Sends, operand, topic}
}

// offer returns the role of a method of a team's own interface, if that is named like a publisher.
// The message is the last argument that is bytes, or else the last that is a struct or of any type.
func (d *Describer) offer(e *ast.CallExpr, f *types.Func) (c Call) {
	if _, owner, _ := strings.Cut(path.Base(lineage.TypeKey(f.Signature().Recv().Type())), "."); !valueflow.Publishes(owner, f.Name()) {
		return c
	}
	hasBytes := false
	for i, arg := range e.Args {
		t := d.typeOf(arg)
		_, isStruct := lineage.Deref(t).Underlying().(*types.Struct)
		abstract, _ := t.Underlying().(*types.Interface)
		switch {
		case d.hasBody(t, 3): // examined where it is built
			return Call{Kind: Spends}
		case isBytes(t), !hasBytes && (isStruct || abstract != nil && abstract.Empty()):
			c.Kind, c.Data, hasBytes = Offers, min(i+1, f.Signature().Params().Len()), isBytes(t)
		}
	}
	return c
}

// fate returns what a function does with its arguments, by its name and its result, or "".
func (d *Describer) fate(e *ast.CallExpr, f *types.Func) string {
	pkg := f.Pkg().Path()
	owner := pkg
	if selector, ok := ast.Unparen(e.Fun).(*ast.SelectorExpr); ok && d.Info.Selections[selector] != nil {
		owner = lineage.TypeKey(d.typeOf(selector.X))
	}
	starts := func(name string, words ...string) bool {
		name = strings.ToLower(name)
		return slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(name, word) })
	}
	result, _ := d.typeOf(e).(*types.Basic)
	switch {
	case len(e.Args) == 0:
	case owner == "net/http.ResponseWriter" || mentions(owner, "gin-gonic/gin", "labstack/echo", "gofiber/fiber"):
		return Answers
	case starts(f.Name(), "debug", "info", "warn", "error", "fatal", "panic", "print", "trace", "log"),
		starts(owner, "fmt", "errors", "hash", "crypto/sha", "crypto/md5", "log", "go.uber.org/zap", "go.opentelemetry.io"), mentions(owner, "zerolog", "logrus"),
		pkg == note.EnvelopePackage, pkg == note.LibraryPackage+"/inbox",
		!strings.Contains(pkg, ".") && !d.Own(pkg) && result != nil && result.Kind() != types.String:
		return Spends
	}
	return ""
}

func (d *Describer) typeOf(e ast.Expr) types.Type {
	return cmp.Or[types.Type](d.Info.TypeOf(e), types.Typ[types.Invalid])
}

func isBytes(t types.Type) bool {
	slice, ok := lineage.Deref(t).Underlying().(*types.Slice)
	return ok && isByte(slice.Elem())
}
