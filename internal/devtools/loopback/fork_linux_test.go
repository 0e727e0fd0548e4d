package loopback

import (
	"context"
	"os/exec"
	"sync"
	"testing"
)

func TestAnAddressIsFreeWhileChildrenStart(t *testing.T) {
	var children sync.WaitGroup
	defer children.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for range 4 {
		children.Go(func() {
			for ctx.Err() == nil {
				if err := exec.Command("true").Run(); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for range 500 {
		Listen(t).Close()
	}
}
