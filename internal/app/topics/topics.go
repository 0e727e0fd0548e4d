// Package topics turns a command's topic address and configuration into a Kafka client.
package topics

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
)

// A Topic is a time range of a Kafka topic. A zero From is the start of the topic,
// a zero To its current end.
type Topic struct {
	Brokers  []string // host:port
	Name     string
	Group    string                   // consumer group; if empty, no offsets are committed
	From, To time.Time                // record timestamps: From is inclusive, To exclusive
	Environ  func(name string) string // looks up TLS and SASL settings; see package kafka
}

// Parse parses kafka://HOST:PORT,…/TOPIC. isTopic is false if the text does not
// start with kafka://.
func Parse(text string) (t Topic, isTopic bool, err error) {
	rest, isTopic := strings.CutPrefix(text, "kafka://")
	if !isTopic {
		return Topic{}, false, nil
	}
	if strings.Contains(rest, "@") { // no topic name has one
		return Topic{}, true, usage.Wrap(errors.New("the address must not contain credentials"), "set "+kafka.EnvUser+" and "+kafka.EnvPassword)
	}
	brokers, name, ok := strings.Cut(rest, "/")
	if name, err = url.PathUnescape(name); err != nil || !ok || brokers == "" || name == "" || strings.ContainsAny(name, "/?") {
		return Topic{}, true, usage.Wrap(fmt.Errorf("%s is not a valid topic address", text), "want kafka://HOST:PORT,HOST:PORT/TOPIC")
	}
	return Topic{Brokers: strings.Split(brokers, ","), Name: name}, true, nil
}

// Dial prepares a client for the topic's brokers. The configuration may be nil.
func (t Topic) Dial(cfg *config.Config) (*kafka.Client, error) {
	client, err := kafka.Dial(t.Brokers, brokerSettings(cfg), t.Environ)
	if err != nil {
		return nil, usage.Wrap(err, "see kafka in evctl.yaml and EVCTL_KAFKA_… in the environment")
	}
	return client, nil
}

// Open returns a client, which the caller closes, and what each partition holds of the time range.
func (t Topic) Open(ctx context.Context, cfg *config.Config) (*kafka.Client, []kafka.Range, error) {
	client, err := t.Dial(cfg)
	if err != nil {
		return nil, nil, err
	}
	ranges, err := client.Ranges(ctx, t.Name, t.From, t.To)
	if errors.Is(err, kafka.ErrUnknownTopic) {
		err = usage.Wrap(err, "brokers also report this when the user has no access to the topic")
	}
	if err != nil {
		client.Close()
		return nil, nil, err
	}
	return client, ranges, nil
}

// brokerSettings returns the Kafka settings of the configuration, which may be nil.
func brokerSettings(cfg *config.Config) kafka.Settings {
	if cfg == nil {
		return kafka.Settings{}
	}
	t, s := cfg.Kafka.TLS, cfg.Kafka.SASL
	return kafka.Settings{
		Properties: cfg.Path(cfg.Kafka.Properties),
		TLS:        t.Enabled, CA: cfg.Path(t.CA), Cert: cfg.Path(t.Cert), Key: cfg.Path(t.Key),
		Mechanism: s.Mechanism, User: s.User, Extensions: s.Extensions,
		Password: kafka.Secret{Env: s.PasswordEnv, File: cfg.Path(s.PasswordFile)},
		Token:    kafka.Secret{Env: s.TokenEnv, File: cfg.Path(s.TokenFile)},
	}
}

// ParseTime parses an RFC 3339 time, a date, or a duration before now such as 24h.
// Empty text is the zero time.
func ParseTime(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago), nil
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, nil
		}
	}
	return time.Time{}, usage.Wrap(errors.New(text+" is not a valid time"), "want 2026-03-01T09:30:00Z, 2026-03-01, or a duration before now such as 24h")
}
