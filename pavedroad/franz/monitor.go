package franz

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/internal/sleep"
)

const (
	firstCheck    = time.Second // the client has matched its patterns by then
	checkInterval = 15 * time.Second
	checkTimeout  = 10 * time.Second
	slowDelivery  = 30 * time.Second
)

// monitor logs why the member stands still, until ctx ends. The client retries most failures in silence.
func (m *member) monitor(ctx context.Context, client *kgo.Client) {
	for wait := firstCheck; sleep.For(ctx, wait); wait = checkInterval {
		m.logSlowDeliveries()
		_, err := lagWithin(ctx, client, checkTimeout)
		err = errors.Join(err, m.connects.takeFailure(err != nil))
		if err != nil && ctx.Err() == nil {
			m.log.Error("franz: the consumer cannot read", "group", groupOf(client), "error", err, "fix", remedy(err))
		}
	}
}

func (m *member) logSlowDeliveries() {
	for _, p := range m.all() {
		if d := p.delivery.Load(); d.age() >= slowDelivery {
			m.log.Warn("franz: a slow delivery holds up its partition", "topic", p.topic, "partition", p.number, "offset", d.offset,
				"age", d.age().Round(time.Second), "fix", "set ConsumeOptions.Timeout, and pass the handler's context to each call")
		}
	}
}

// A delivery is a running call of the handler.
type delivery struct {
	offset  int64 // of its first record
	started time.Time
}

// age is 0 for nil.
func (d *delivery) age() time.Duration {
	if d == nil {
		return 0
	}
	return time.Since(d.started)
}

// connects holds the brokers whose last connection failed. After a password has changed, old
// connections still answer, and a request that times out does not name its cause.
type connects struct{ failures sync.Map }

// OnBrokerConnect implements [kgo.HookBrokerConnect].
func (c *connects) OnBrokerConnect(broker kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil {
		c.failures.Delete(broker.NodeID)
	} else if !errors.Is(err, context.Canceled) {
		c.failures.Store(broker.NodeID, fmt.Errorf("connecting to %s:%d: %w", broker.Host, broker.Port, err))
	}
}

// takeFailure returns one failure since the last call. A seed, whose id is negative, may be down without harm.
func (c *connects) takeFailure(withSeeds bool) error {
	defer c.failures.Clear()
	for id, err := range c.failures.Range {
		if withSeeds || id.(int32) >= 0 {
			return err.(error)
		}
	}
	return nil
}

func remedy(err error) string {
	switch {
	case isAny(err, kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState):
		return "check the SASL mechanism, the user and the password"
	case isAny(err, kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed):
		return "grant the user Read on the topic and on the group"
	case isAny(err, kerr.UnknownTopicOrPartition, errNoMatch):
		return "create the topic, or correct its name"
	case errors.As(err, new(*tls.CertificateVerificationError)), errors.As(err, new(tls.RecordHeaderError)):
		return "check the TLS settings and the broker's certificate"
	case errors.As(err, new(*kgo.ErrFirstReadEOF)), errors.Is(err, io.EOF):
		return "the broker closed the connection; check the password, and whether the broker wants TLS or SASL"
	}
	return "check the brokers, the network, and the TLS and SASL settings"
}
