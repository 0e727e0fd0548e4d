package replay

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"
)

func TestPostDoesNotWaitForALongPlan(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	request, err := ReadRequest("request", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	a := &api{ctx: ctx, log: slog.New(slog.DiscardHandler), running: map[string]*run{}, ended: map[string]Result{},
		cluster: Cluster{Brokers: []string{silent.Addr().String()}, Environ: func(string) string { return "" }}}
	r, err := a.start(request, "")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := a.accept(request, ""); err != nil || got.Status != Running {
		t.Fatalf("during the plan: %+v, %v", got, err)
	}
	stop()
	<-r.planned
	if got, err := a.status(ctx, request.Target); err != nil || got.Status != Failed || got.Error == "" {
		t.Errorf("after a failed plan: %+v, %v", got, err)
	}
}
