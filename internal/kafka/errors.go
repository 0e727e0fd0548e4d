package kafka

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// ErrUnknownTopic says that the cluster has no such topic, or does not show it
// to this user.
var ErrUnknownTopic = errors.New("topic not found")

// An Error says why the brokers gave no usable answer, with the way out.
type Error struct {
	Message string // one line
	Hint    string // may be empty
	Err     error  // the cause
}

func (e *Error) Error() string { return e.Message }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Hints returns the ways out.
func (e *Error) Hints() []string { return []string{e.Hint} }

// explain words an error of the client.
func (c *Client) explain(ctx context.Context, what string, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	text := func(cause string) string {
		return fmt.Sprintf("%s at %s: %s", what, strings.Join(c.brokers, ","), cause)
	}
	var said *kerr.Error
	if errors.As(err, &said) {
		return c.refusal(text, said)
	}
	var (
		unknown  x509.UnknownAuthorityError
		name     x509.HostnameError
		plain    tls.RecordHeaderError
		hung     *kgo.ErrFirstReadEOF
		alert    tls.AlertError
		dialling *net.OpError
	)
	switch {
	case errors.As(err, &unknown):
		return &Error{text("the broker's certificate is signed by an unknown authority"), "set " + EnvCA + " or kafka.tls.ca to the CA's PEM file", err}
	case errors.As(err, &name):
		return &Error{text(name.Error()), "use a host name that the broker's certificate is valid for", err}
	case errors.As(err, &alert):
		return &Error{text(alert.Error()), "if the broker requires a client certificate, set " + EnvCert + " and " + EnvKey + " or kafka.tls", err}
	case errors.As(err, &plain):
		return &Error{text("the broker does not use TLS"), "unset " + EnvTLS + ", " + EnvCA + " and kafka.tls", err}
	case errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded):
		return &Error{text("the broker did not respond in time"), "", err}
	case errors.As(err, &hung) || errors.Is(err, io.EOF):
		return &Error{text("the broker closed the connection"), "check the TLS and SASL settings: " + EnvTLS + ", " + EnvSASL + " and kafka in evctl.yaml", err}
	case errors.As(err, &dialling) && dialling.Op == "dial":
		return &Error{text("cannot connect to any broker: " + dialling.Err.Error()), "", err}
	}
	return &Error{text(err.Error()), "", err}
}

// refusal words what a broker answered.
func (c *Client) refusal(text func(string) string, said *kerr.Error) error {
	switch said {
	case kerr.UnknownTopicOrPartition:
		return &Error{text(ErrUnknownTopic.Error()), "check the topic name, and that the user has permission to describe the topic", ErrUnknownTopic}
	case kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState:
		return &Error{text(said.Description), "check " + EnvSASL + ", " + EnvUser + " and " + EnvPassword + ", or kafka.sasl in evctl.yaml", said}
	case kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed:
		return &Error{text("permission denied: " + said.Message), "", said}
	}
	return &Error{text(said.Message + ": " + said.Description), "", said}
}
