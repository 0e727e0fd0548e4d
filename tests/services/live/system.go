// Package live runs the example services as real processes, on PostgreSQL, Kafka (kfake) and a
// mock of a payment vendor, all on loopback. It kills them at chosen moments and checks that no
// event was lost, none was a ghost and no effect happened twice. Start starts the system; Demo and
// Soak are `make demo-live` and `make soak`.
package live

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// The topics of the examples.
const (
	OrdersTopic = "orders.events"
	LedgerTopic = "ledger.entries"
)

const token = "live-example-token"

func services() []string { return []string{"orders", "fulfillment", "ledger", "billing"} }

// Build puts evctl, and the four services whose sources are in the directory examples, into the directory bin.
func Build(ctx context.Context, examples, bin string) error {
	bin, err := filepath.Abs(bin)
	if err != nil {
		return err
	}
	for _, name := range services() {
		build := exec.CommandContext(ctx, "go", "build", "-ldflags=-w", "-o", filepath.Join(bin, name)) // -w links faster
		build.Dir = filepath.Join(examples, name)
		if out, err := build.CombinedOutput(); err != nil {
			return fmt.Errorf("building %s: %w\n%s", build.Dir, err, out)
		}
	}
	_, err = evctltest.Install(bin)
	return err
}

// Options configure a System.
type Options struct {
	Examples string // the directory of the services' sources
	Bin      string // what Build wrote; an absolute path

	// Broker is a command that calls NewBroker with its last three arguments. With it, the broker is a
	// process that can be killed, and both it and PostgreSQL sync to disk. Without it, the broker runs
	// in this process.
	Broker []string

	// Strict puts orders and fulfillment behind PgBouncer, and makes the ledger's database SERIALIZABLE.
	Strict bool

	// WithoutAdmin leaves the dead letter out of the demo, for examples that lack the admin API.
	WithoutAdmin bool
}

// A System is the four services and what they need.
type System struct {
	Postgres *pgtest.Server
	DB       map[string]*pgxpool.Pool // by service
	Brokers  string                   // host:port
	Vendor   *Vendor

	Orders, OrdersRelay, Fulfillment *Process
	Ledger, LedgerRelay, Billing     *Process
	Broker                           *Process // nil without Options.Broker

	options   Options
	pgBouncer *pgtest.PgBouncer // nil without Options.Strict
	dir       string
	proxy     *brokerProxy
	kafka     *kgo.Client
	topicIDs  map[string][16]byte
	processes []*Process
	closers   []func()

	beforeResponse trap[string]
}

// Start starts a system. Without PostgreSQL or PgBouncer, the error matches exec.ErrNotFound and says what to install.
func Start(ctx context.Context, options Options) (*System, error) {
	s := &System{options: options, DB: map[string]*pgxpool.Pool{}, Vendor: &Vendor{byKey: map[string]int{}}}
	for _, step := range []func(context.Context) error{s.startPostgres, s.startBroker, s.startServices, s.addWallet} {
		if err := step(ctx); err != nil {
			s.Close()
			return nil, err
		}
	}
	return s, nil
}

// Close stops everything and removes its files.
func (s *System) Close() {
	for _, p := range s.processes {
		p.Kill()
	}
	for _, closer := range slices.Backward(s.closers) {
		closer()
	}
	os.RemoveAll(s.dir)
}

func (s *System) startPostgres(ctx context.Context) (err error) {
	fsync := "fsync=off"
	if s.options.Broker != nil {
		fsync = "fsync=on"
	}
	if s.Postgres, err = pgtest.Start(fsync); err != nil {
		return err
	}
	s.closers = append(s.closers, s.Postgres.Close)
	for _, name := range services() {
		url, err := s.Postgres.Create(ctx, name)
		if err != nil {
			return err
		}
		if s.DB[name], err = pgxpool.New(context.Background(), url); err != nil {
			return err
		}
		s.closers = append(s.closers, s.DB[name].Close)
	}
	if s.dir, err = os.MkdirTemp("", "evctl-live-"); err != nil || !s.options.Strict {
		return err
	}
	if s.pgBouncer, err = s.Postgres.StartPgBouncer(); err != nil {
		return err
	}
	s.closers = append(s.closers, s.pgBouncer.Close)
	_, err = s.DB["orders"].Exec(ctx, "ALTER DATABASE ledger SET default_transaction_isolation = serializable")
	return err
}

// databaseURL is the one that a service gets.
func (s *System) databaseURL(service string) string {
	url := s.Postgres.URL(service)
	if s.options.Strict && (service == "orders" || service == "fulfillment") {
		return s.pgBouncer.URL(url) + "&default_query_exec_mode=cache_describe"
	}
	return url
}

func (s *System) startBroker(ctx context.Context) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	s.proxy, s.Brokers = &brokerProxy{Listener: listener}, listener.Addr().String()
	s.closers = append(s.closers, func() { listener.Close() })
	addrs, err := s.reserveAddrs(1)
	if err != nil {
		return err
	}
	go s.proxy.serve(addrs[0])
	if s.options.Broker == nil {
		cluster, err := NewBroker(addrs[0], s.Brokers, "")
		if err != nil {
			return err
		}
		s.closers = append(s.closers, cluster.Close)
	} else {
		s.Broker = s.process("broker", addrs[0], slices.Concat(s.options.Broker, []string{addrs[0], s.Brokers, filepath.Join(s.dir, "broker")}))
		if err := s.Broker.Start(ctx); err != nil {
			return err
		}
	}
	if s.kafka, err = kgo.NewClient(kgo.SeedBrokers(s.Brokers)); err != nil {
		return err
	}
	s.closers = append(s.closers, s.kafka.Close)
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, s.kafka)
	if err != nil {
		return err
	}
	s.topicIDs = map[string][16]byte{}
	for _, topic := range metadata.Topics {
		s.topicIDs[*topic.Topic] = topic.TopicID
	}
	return nil
}

func (s *System) startServices(ctx context.Context) error {
	vendor := httptest.NewServer(s.Vendor)
	s.closers = append(s.closers, vendor.Close)
	addrs, err := s.reserveAddrs(6)
	if err != nil {
		return err
	}
	var starts errgroup.Group
	start := func(name, service string, args ...string) *Process {
		p := s.process(name, addrs[0], append([]string{filepath.Join(s.options.Bin, service)}, args...))
		addrs = addrs[1:]
		p.dir = filepath.Join(s.options.Examples, service)
		p.env = []string{"DATABASE_URL=" + s.databaseURL(service), "KAFKA_BROKERS=" + s.Brokers, "LISTEN=" + p.Addr,
			"PAYMENTS_URL=" + vendor.URL, "IDEMPOTENCY_LEASE=2s", "API_TOKENS=" + token + "=live", "ADMIN_TOKENS=" + token + "=operator"}
		starts.Go(func() error { return p.Start(ctx) })
		return p
	}
	s.Orders, s.OrdersRelay = start("orders", "orders", "serve"), start("orders-relay", "orders", "relay")
	s.Ledger, s.LedgerRelay = start("ledger", "ledger", "serve"), start("ledger-relay", "ledger", "relay")
	s.Fulfillment, s.Billing = start("fulfillment", "fulfillment"), start("billing", "billing")
	return starts.Wait()
}

func (s *System) process(name, addr string, args []string) *Process {
	p := &Process{Name: name, Addr: addr, args: args, log: filepath.Join(s.dir, name+".log")}
	s.processes = append(s.processes, p)
	return p
}

// failure returns an error if a process has ended without being killed.
func (s *System) failure() (err error) {
	for _, p := range s.processes {
		err = errors.Join(err, p.failure())
	}
	return err
}

// AfterCharge is the moment when the vendor has charged or declined, and the handler does not know it yet.
func (s *System) AfterCharge() Moment {
	return s.Vendor.afterCharge.arm(func(struct{}) bool { return true })
}

// AfterCommit is the moment when a service has committed a request and the client does not know it yet.
// The client never gets that response.
func (s *System) AfterCommit(service *Process) Moment {
	return s.beforeResponse.arm(func(addr string) bool { return addr == service.Addr })
}

// AfterStore is the moment when the broker has stored records of a topic and the relay does not know it yet.
func (s *System) AfterStore(topic string) Moment {
	return s.proxy.beforeReply.arm(s.isRequest(kmsg.Produce, topic))
}

// isRequest matches requests about a topic, which they give by name or, in later versions, by id.
func (s *System) isRequest(key kmsg.Key, topic string) func([]byte) bool {
	id := s.topicIDs[topic]
	return func(request []byte) bool {
		return kmsg.Key(binary.BigEndian.Uint16(request[4:])) == key && (bytes.Contains(request, id[:]) || bytes.Contains(request, []byte(topic)))
	}
}

// BeforeOffsetCommit is the moment when a consumer has applied records of a topic and the broker does
// not know it yet. The broker never gets that request.
func (s *System) BeforeOffsetCommit(topic string) Moment {
	return s.proxy.beforeRequest.arm(s.isRequest(kmsg.OffsetCommit, topic))
}
