// Package payload finds the Go types that become the payloads of events, and those that payloads
// are decoded into. [Summarize] turns the functions of one package into terms; [Collect] evaluates
// the terms of all packages at each place that fills an envelope or a message or decodes, once for each caller.
package payload

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/load"
)

// The names that the analysis starts from.
const (
	envelopeType  = note.EnvelopePackage + ".Envelope"
	typeField     = "Envelope.EventType"
	versionField  = "Envelope.SchemaVersion"
	payloadField  = "Envelope.Payload"
	newInbox      = note.LibraryPackage + "/inbox.New"
	newBatchInbox = note.LibraryPackage + "/inbox.NewBatch"
	itemField     = "[]" // before its variable or index, names an item of a list of envelopes
)

type op byte

// What a term is.
const (
	opUnknown op = iota // equal only to itself
	opZero              // nil, or a variable without a value
	opConst             // Text
	opConcat            // of Args
	opList              // of Args
	opParam             // parameter Index of the function Text
	opBound             // argument Index of the opFunc that names the function Text
	opFunc              // the function Text; Args are its receiver and type arguments
	opMethod            // the method Text, with its signature, of the interface in Args[0]
	opGlobal            // the package variable Text
	opCall              // the first result of Args[0] for the other Args
	opBox               // Args[0] in an interface; its type has the shape Index and the name Text
	opJSON              // the encoding of Args[0]
	opField             // the field Text of Args[0]
	opWith              // Args[0] with the field Text set to Args[1]
	opDecoded           // what the decoder of Args[0] left in Args[1]
)

// A term says where a value comes from. Args index the terms of its package.
type term struct {
	Op    op
	Text  string
	Index int
	Args  []int

	in *summary // set by Collect
}

// The terms that every summary starts with.
const (
	unknown = iota
	zero
)

// A site is a term at a place of a function.
type site struct {
	Position evctl.Position
	Function string
	Term     int
	Target   int     // of a decoder; the topic of a message
	Call     int     // that a message is offered to
	Foreign  bool    // the decoder is not that of encoding/json
	Guards   []guard // that hold there
}

// A guard says that a term is one of some constants.
type guard struct {
	Term   int
	Values []string
}

type summary struct {
	Terms    []term
	Shapes   []codefacts.Shape
	Declared []codefacts.Payload
	Returns  map[string][]int  // first results by function; all values by package variable
	Methods  map[string]string // name and signature by function

	Calls, Funcs       []site // Funcs are those used as values
	Envelopes, Decodes []site
	Published, Built   []site // messages that a call publishes, and those that are made
	Offered            []site // messages for an interface that is named like a publisher
	Uses               []use
	Overrides          []int  // envelopes that a call returns, with a field that is replaced before any use
	Reads              []site // of an envelope's payload or a message's body
	Restamps           bool   // a function sets the version of an envelope that it did not make
}

type summarizer struct {
	*load.Package
	shaper
	brokers
	position func(token.Pos) evctl.Position
	out      summary
	writers  map[int]ast.Expr // by the term of a json.Encoder
	keys     map[*types.Package]map[*types.Var]string
}

// Summarize returns the encoded terms of a package, which are nil if it can have nothing to do
// with events, and the positions of the fields of its types.
func Summarize(p *load.Package, known *catalog.Catalog, position func(token.Pos) evctl.Position) (terms, fields []byte) {
	if p.Types == nil {
		return nil, nil
	}
	s := &summarizer{Package: p, position: position, writers: map[int]ast.Expr{}, keys: map[*types.Package]map[*types.Var]string{}}
	s.locate = s.locateField
	if p.Events {
		s.brokers = brokers{known, known.Messaging(), map[*types.Package]map[types.Object]bool{}}
	}
	s.out = summary{Terms: []term{unknown: {}, zero: {Op: opZero}}, Returns: map[string][]int{}, Methods: map[string]string{}}
	for f, key := range fieldKeys(p.Types) {
		at := position(f.Pos())
		fields = fmt.Appendf(fields, fieldLine, key, at.File, at.Line, at.Column)
	}
	for _, file := range p.Files {
		if s.declared(file); p.Events {
			s.file(file)
		}
	}
	if !p.Events && s.out.Declared == nil {
		return nil, fields
	}
	s.out.Shapes = s.shapes
	var text bytes.Buffer
	_ = gob.NewEncoder(&text).Encode(s.out) // plain data
	return text.Bytes(), fields
}

const fieldLine = "\n%s %q %d %d"

func (s *summarizer) locateField(v *types.Var, f *codefacts.Field) {
	if v.Pkg() == s.Types {
		f.Position = s.position(v.Pos())
	} else if v.Pkg() != nil {
		if s.keys[v.Pkg()] == nil {
			s.keys[v.Pkg()] = fieldKeys(v.Pkg())
		}
		f.Key = v.Pkg().Path() + " " + s.keys[v.Pkg()][v]
	}
}

func (s *summarizer) add(o op, text string, index int, args ...int) int {
	s.out.Terms = append(s.out.Terms, term{Op: o, Text: text, Index: index, Args: args})
	return len(s.out.Terms) - 1
}

func (s *summarizer) file(file *ast.File) {
	for _, decl := range file.Decls {
		w := &walker{summarizer: s, name: s.Path, values: map[types.Object]int{}, uses: map[types.Object]int{}}
		switch decl := decl.(type) {
		case *ast.GenDecl:
			w.stmt(&ast.DeclStmt{Decl: decl})
		case *ast.FuncDecl:
			f, ok := s.Info.Defs[decl.Name].(*types.Func)
			if !ok || decl.Body == nil {
				continue
			}
			w.name = funcKey(f)
			sig, bound := f.Signature(), 1
			if sig.Recv() != nil {
				w.values[sig.Recv()] = s.add(opBound, w.name, 0)
				s.out.Methods[w.name] = methodKey(f)
			}
			for _, list := range []*types.TypeParamList{sig.RecvTypeParams(), sig.TypeParams()} {
				for t := range list.TypeParams() {
					w.values[t.Obj()] = s.add(opBound, w.name, bound)
					bound++
				}
			}
			w.function(w.name, sig, decl.Body)
		}
	}
}

func funcKey(f *types.Func) string {
	if recv := f.Signature().Recv(); recv != nil {
		return typeKey(deref(recv.Type())) + "." + f.Name()
	}
	return f.Pkg().Path() + "." + f.Name()
}

// methodKey is equal for a method of an interface and those that implement it.
func methodKey(f *types.Func) string {
	key := f.Name()
	for _, list := range []*types.Tuple{f.Signature().Params(), f.Signature().Results()} {
		key += " "
		for v := range list.Variables() {
			if i, ok := types.Unalias(v.Type()).(*types.Interface); ok && i.Empty() {
				key += "any,"
			} else {
				key += types.Unalias(v.Type()).String() + ","
			}
		}
	}
	return key
}
