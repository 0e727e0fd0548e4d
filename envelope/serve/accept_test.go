package serve

import (
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
)

// A failingListener returns its errors, one for each call.
type failingListener struct {
	net.Listener
	errs []error
}

func (l *failingListener) Accept() (net.Conn, error) {
	err := l.errs[0]
	l.errs = l.errs[1:]
	return nil, &net.OpError{Op: "accept", Err: os.NewSyscallError("accept", err)}
}

func TestServeOutlastsExhaustedDescriptors(t *testing.T) {
	l := &failingListener{errs: []error{syscall.EMFILE, syscall.ENFILE, syscall.EINVAL}}
	if err := Serve(t.Context(), l, nil, Options{}); !errors.Is(err, syscall.EINVAL) {
		t.Errorf("got %v, want the first error that is permanent", err)
	}
}
