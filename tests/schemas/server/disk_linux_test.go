package server

import (
	"fmt"
	"testing"

	"golang.org/x/sys/unix"
)

// limitFiles makes the process's writes fail beyond the given offset of any file.
func (n *node) limitFiles(size uint64) (restore func()) {
	prlimit := func(set, get *unix.Rlimit) {
		if err := unix.Prlimit(n.process.Process.Pid, unix.RLIMIT_FSIZE, set, get); err != nil {
			n.t.Fatal(err)
		}
	}
	var old unix.Rlimit
	prlimit(nil, &old)
	prlimit(&unix.Rlimit{Cur: size, Max: old.Max}, nil)
	return func() { prlimit(&old, nil) }
}

func TestFullDisk(t *testing.T) {
	t.Parallel()
	h, n := new(history), embedded(t)
	n.must(h.register(n, "kept", 1))
	for round, size := range []uint64{500_000, 0} { // within a write, then before any
		restore := n.limitFiles(size)
		var subject string
		var r response
		eventually(t, "the disk is full", func() bool {
			subject = fmt.Sprint("fill", h.subjects.Add(1))
			r = h.register(n, subject, 1)
			return !r.ok()
		})
		if !r.serverError() {
			t.Errorf("%v, want a server error", r)
		}
		h.verify(t, cluster{n})
		n.must(n.get("/readyz")) // a load balancer would take the reads away too
		n.wantGauge("store_write_failed", 1)

		restore()
		n.must(h.register(n, subject, 1))
		n.must(h.register(n, "kept", 2+round))
		n.wantGauge("store_write_failed", 0)
	}
	n.restart()
	h.verify(t, cluster{n})
}
