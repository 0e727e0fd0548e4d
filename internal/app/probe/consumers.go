package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/kafka"
	engine "github.com/evctl/evctl/internal/rfc/probe"
	"github.com/evctl/evctl/internal/text/password"
)

const brokerScheme = "kafka://"

// A broker is the cluster to which the tests of consumers write.
type broker struct {
	seeds, listed []string // host:port
	client        *kafka.Client
}

// connect refuses a cluster that advertises a broker which is not allowed, as one behind a tunnel does.
func (b *broker) connect(ctx context.Context) (err error) {
	if b.client, err = kafka.Dial(b.seeds, kafka.Settings{}, os.Getenv); err != nil {
		return err
	}
	advertised, err := b.client.Brokers(ctx)
	if err == nil {
		if err = b.check(advertised); err != nil {
			err = fmt.Errorf("the cluster sends its clients to another broker: %w; list each broker in probe.targets", err)
		}
	}
	if err != nil {
		b.client.Close()
	}
	return err
}

func (b *broker) check(addresses []string) error {
	for _, address := range addresses {
		if err := engine.CheckBroker(address, b.listed); err != nil {
			return err
		}
	}
	return nil
}

func (b *broker) write(ctx context.Context, topic, key, value string) error {
	return b.client.Write(ctx, topic, key, value)
}

// addBroker also refuses a loopback address that the contract lists for another environment.
func (j *Job) addBroker(c contract) error {
	seeds := strings.TrimPrefix(c.base, brokerScheme)
	if password.In(c.base) || strings.ContainsAny(seeds, "@/?#") {
		return errors.New("want kafka://HOST:PORT; the topics come from the contract, and credentials from the environment")
	}
	j.broker.seeds = strings.Split(seeds, ",")
	for i, target := range c.Spec.Probe.Targets {
		listed, isBroker := strings.CutPrefix(strings.TrimRight(target.URL, "/"), brokerScheme)
		for address := range strings.SplitSeq(listed, ",") {
			if isBroker && isTest(target.Environment) {
				j.broker.listed = append(j.broker.listed, address)
			} else if isBroker && slices.ContainsFunc(j.broker.seeds, func(seed string) bool { return strings.EqualFold(seed, address) }) {
				return c.errorAt(fmt.Errorf("the target has the environment %q; only test and staging are probed", target.Environment), "targets", i)
			}
		}
	}
	j.config.Produce = j.broker.write
	return j.broker.check(j.broker.seeds)
}

// addConsumers adds the entries of probe.consumers, and returns the store of the first that names one.
func (j *Job) addConsumers(c contract) (store string, err error) {
	cases := c.Spec.Probe.Consumers
	switch {
	case len(cases) == 0:
		return "", c.errorAt(errors.New("probe.consumers is empty; give each consumer an event and countSql"), "consumers")
	case c.MoneyMoving() && !c.Spec.Probe.Safe:
		return "", c.errorAt(errors.New("the service moves money; set probe.safe to true if no real money moves on the target"), "safe")
	}
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		i := slices.IndexFunc(c.Spec.Consumes, func(s service.Subscription) bool { return s.Topic == name })
		if i < 0 {
			i = slices.IndexFunc(c.Spec.Consumes, func(s service.Subscription) bool { return s.Group == name })
		}
		if i < 0 {
			return "", c.errorAt(fmt.Errorf("no entry of consumes has the topic or group %q", name), "consumers", name)
		}
		consumer, one := c.Spec.Consumes[i], cases[name]
		for _, other := range slices.Concat(c.Spec.Consumes[:i], c.Spec.Consumes[i+1:]) { // a result names only its topic
			if file := other.FullReplayTest.Evidence; other.Topic == consumer.Topic && (name == other.Topic || file != "" && c.Resolve(file) == c.Resolve(consumer.FullReplayTest.Evidence)) {
				return "", c.errorAt(fmt.Errorf("several entries of consumes read %s; name each by its group, and give each its own fullReplayTest.evidence", other.Topic), "consumers", name)
			}
		}
		store = cmp.Or(store, consumer.Dedupe.Store)
		o := engine.Operation{Name: name, Topic: cmp.Or(one.Topic, consumer.Topic), Tables: one.Tables, Record: consumer.Dedupe.Table}
		o.Calls = len(slices.DeleteFunc(slices.Clone(consumer.Calls), func(call service.Call) bool { return !call.SideEffect && call.DerivedKey == "" }))
		if o.Body, err = c.body(one.Event); err == nil {
			o.Counter, err = j.counter("", "", "", one.CountSQL)
		}
		if err != nil {
			return "", c.errorAt(err, "consumers", name)
		}
		o.Body = strings.TrimSpace(o.Body)
		j.config.Operations = append(j.config.Operations, o)
		j.subjects = append(j.subjects, subject{name: name, at: c.Position("spec", "consumes", i), topic: consumer.Topic, evidence: consumer.FullReplayTest.Evidence})
	}
	return store, nil
}
