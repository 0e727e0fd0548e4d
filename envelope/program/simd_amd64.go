//go:build !purego && !evctl_purego

package program

import "sync"

// scanFieldsAVX2 reads members from the name at i on, as long as their simdFields accept them
// and a comma or the closing brace follows at once. It notes them in the walk as
// step does, and returns where the next name is due. If that is Walk.Next with an
// array or object, nested is the offset of this; if the object has ended at next,
// Closed; else 0. It finds no fault: it only stops. I is at most the length of the
// text.
//
//go:noescape
func scanFieldsAVX2(m *Machine, w *Walk, i int) (next, nested int)

// sumPlain adds up what hashValue gives for the plain members of a walk, each
// behind the hash of its name. It tells which it took: all, unless the walk is of
// another text.
//
//go:noescape
func sumPlain(m *Machine, w *Walk) (sum, members uint64)

// hasAVX2 asks whether processor and system have AVX2, BMI1 and BMI2. Package
// x/sys/cpu would be one more module in every producer.
func hasAVX2() bool

// processor is asked once: in a virtual machine that takes microseconds.
var processor struct {
	once sync.Once
	avx2 bool
}

func useAVX2() bool {
	processor.once.Do(func() { processor.avx2 = hasAVX2() })
	return processor.avx2
}
