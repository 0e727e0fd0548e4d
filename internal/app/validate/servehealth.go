package validate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/evctl/evctl/envelope/serve"
	"github.com/evctl/evctl/internal/app/usage"
)

const (
	healthTimeout  = 5 * time.Second
	maxHealthBytes = 4 << 10
)

// Health prints the counters of a validation server on this machine that uses no TLS.
// It is the probe for the container image, which has no other program.
func Health(ctx context.Context, address string, out io.Writer) error {
	network := "unix"
	target, isUnix := strings.CutPrefix(address, "unix:")
	if !isUnix {
		network = "tcp"
		at, err := netip.ParseAddrPort(address)
		if err != nil || !at.Addr().IsLoopback() {
			return usage.Errorf("want unix:PATH, 127.0.0.1:PORT or [::1]:PORT", "--health: %q is not a socket or a loopback address", address)
		}
	}
	health, err := askHealth(ctx, network, target)
	if err != nil {
		return fmt.Errorf("ask the server at %s for its health: %w", address, err)
	}
	return json.NewEncoder(out).Encode(health)
}

func askHealth(ctx context.Context, network, address string) (*serve.Health, error) {
	dialer := net.Dialer{Deadline: time.Now().Add(healthTimeout)}
	conn, err := dialer.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	conn.SetDeadline(dialer.Deadline)
	if _, err := io.WriteString(conn, "health\n"); err != nil {
		return nil, err
	}
	var response struct {
		serve.Health
		Error string `json:"error"`
	}
	if err := json.NewDecoder(io.LimitReader(conn, maxHealthBytes)).Decode(&response); err != nil {
		return nil, fmt.Errorf("%w; want a validation server without TLS", err)
	}
	if response.Health.Health != "ok" {
		return nil, errors.New(cmp.Or(response.Error, "the response is not that of a validation server"))
	}
	return &response.Health, nil
}
