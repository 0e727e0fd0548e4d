package flow

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// This file finds the payments of a routine, and follows their request options within the routine and out of its helpers:
//
//	Refund.create(params, RequestOptions.builder().setIdempotencyKey(key).build());

// A KeyState says whether a request has an idempotency key. It says nothing about the key's origin.
type KeyState int

// The states of a key.
const (
	KeyMissing KeyState = iota
	KeySet              // on some path
	KeyUnknown          // other code creates the options, or may change them
)

// A Payment is a call of an SDK that moves money.
type Payment struct {
	In    *Routine
	Line  int
	Label string // Class.method
	SDK   string // the start of the SDK's packages, such as com/stripe
	Key   KeyState
}

// newOptions returns the key of a new object if its class holds request options, or nil.
// All values that stand for the object or its builder share the pointer.
func (r *reader) newOptions(class string) *KeyState {
	if !r.catalog.Has(class, frameworks.RequestOptions) {
		return nil
	}
	return new(KeyMissing)
}

// followKey notes what a call does with request options, and returns the key of its result, or nil.
func (r *reader) followKey(in invocation, at place) *KeyState {
	effect, listedBy := r.effect(in.Owner, in.Name, r.module)
	switch effect {
	case frameworks.NewOptions:
		return new(KeyMissing)
	case frameworks.SetKey:
		r.KeyedSDKs[organisation(listedBy)] = true
		if in.receiver.key == nil {
			return new(KeySet)
		}
		*in.receiver.key = KeySet
	case frameworks.Pay:
		payment := Payment{In: r.routine, Line: at.line, Label: label(in.Owner, in.Name), SDK: organisation(listedBy), Key: r.keyOf(in)}
		r.Payments = append(r.Payments, payment)
	}
	if r.catalog.Has(in.Owner, frameworks.RequestOptions) {
		return in.receiver.key
	}
	for _, arg := range in.args {
		if arg.key != nil && organisation(arg.typ) != organisation(in.Owner) { // the SDK itself only reads the options
			arg.shareOptions()
		}
	}
	return nil
}

// keyOf returns the key of a payment. An overload without request options cannot send a key.
func (r *reader) keyOf(in invocation) KeyState {
	types, _ := classfile.Types(in.Descriptor)
	i := slices.IndexFunc(types, func(typ string) bool { return r.catalog.Has(typ, frameworks.RequestOptions) })
	switch {
	case i < 0:
		return KeyMissing
	case i >= len(in.args) || in.args[i].key == nil:
		return KeyUnknown
	}
	return *in.args[i].key
}

// shareOptions notes that other code gets the value, and may set a key if the value holds request options.
func (v value) shareOptions() {
	if v.key != nil && *v.key == KeyMissing {
		*v.key = KeyUnknown
	}
}
