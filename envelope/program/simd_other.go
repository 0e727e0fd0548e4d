//go:build !amd64 || purego || evctl_purego

package program

// Without vector instructions no Names have simdFields, and Next reads each member by
// its quick check.

func useAVX2() bool { return false }

func scanFieldsAVX2(_ *Machine, _ *Walk, i int) (next, nested int) { return i, 0 }

func sumPlain(*Machine, *Walk) (sum, members uint64) { return 0, 0 }
