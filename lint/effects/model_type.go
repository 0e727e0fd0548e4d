package effects

import "strings"

// A Ref names a type. In a [Flow], a Ref may instead name a slot: a field, a package variable, a parameter or
// a result. Type parameters are written ‹0›, ‹1› …
type Ref struct {
	Name string // import path and name, or the text of an unnamed type
	// Args are the type arguments of a type. For a slot, Args are the constants that accompany the assignment,
	// such as "created" in handlers["created"] = f.
	Args []string `json:",omitempty"`
	// Ptr means that the type is a pointer to the named type.
	Ptr bool `json:",omitempty"`
}

func (r Ref) String() string {
	name := r.Name
	if len(r.Args) > 0 {
		name += "[" + strings.Join(r.Args, ",") + "]"
	}
	if r.Ptr {
		return "*" + name
	}
	return name
}

// A Type is a concrete named type, with the method set of its pointer.
type Type struct {
	Name    string
	Generic int // the number of type parameters
	Methods []Method
	Fields  []string // the types of the fields that are interfaces, embedded or not
	Key     bool     // a field is named like an idempotency key
	Double  bool     // the type is a test double: a mock, a fake or a stub
}

// A Method is one method of a type.
type Method struct {
	Sig   string // name and signature
	Func  string // the key of the implementation
	Iface *Ref   `json:",omitempty"` // the embedded interface from which the method is promoted, if any
}

// An Interface is an interface type with its method set.
type Interface struct {
	Name    string
	Generic int      // the number of type parameters
	Methods []string // name and signature, sorted
	// Directives are the //evctl: directives of its methods, by method name.
	Directives map[string]string `json:",omitempty"`
}

// A Flow is an assignment that decides which function a dynamic call reaches. Into is the target of the
// assignment, and From or Func is the source:
//
//	var bus Bus = &Kafka{} // Into is the interface Bus, and From is the type *Kafka
//	s.handle = onCreated   // Into is the field handle, and Func is onCreated
//	s.handle = s.fallback  // Into is the field handle, and From is the field fallback
type Flow struct {
	Into  Ref    // an interface type; or a slot or named function type, as Name
	From  *Ref   `json:",omitempty"` // the assigned type, or the slot whose content is assigned
	Func  string `json:",omitempty"` // the assigned function
	Made  bool   `json:",omitempty"` // the result of Func is assigned, and not Func itself
	Typed bool   `json:",omitempty"` // Into is a named function type, and not a slot
}
