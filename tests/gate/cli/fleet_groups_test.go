package cli

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

const fleetRun = "EVCTL_KAFKA_PASSWORD=" + password + " evctl -C platform fleet run"

// markupGroup is a name that every output must escape.
const markupGroup = "<img src=x>|@all\n::error::\x1b[31m"

// A groupCluster has ACLs, an administrator, and the user of the fleet's job.
type groupCluster struct {
	*kfake.Cluster
	w     *workspace
	admin *kgo.Client
	tls   *tls.Config
	sent  sync.Map // the keys of evctl's requests
}

// newGroupCluster starts brokers that use TLS, and writes their certificate to platform/ca.pem.
func newGroupCluster(w *workspace, versions *kversion.Versions) *groupCluster {
	server := httptest.NewTLSServer(nil) // for its certificate
	server.Close()
	w.write("platform/ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	c := &groupCluster{w: w, tls: server.Client().Transport.(*http.Transport).TLSClientConfig}
	listen := func(network, address string) (net.Listener, error) {
		listener, err := tls.Listen(network, address, &tls.Config{Certificates: server.TLS.Certificates})
		return tappedListener{listener, &c.sent}, err
	}
	cluster, err := kfake.NewCluster(kfake.ListenFn(listen), kfake.MaxVersions(versions), kfake.NumBrokers(3), kfake.SeedTopics(1, "orders.events", "other.events"),
		kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "admin", password), kfake.User("PLAIN", "fleet", password))
	w.must(err)
	w.Cleanup(cluster.Close)
	c.Cluster = cluster
	c.admin = c.client()
	c.setDescribe(kmsg.ACLPermissionTypeAllow, kmsg.ACLResourceTypeTopic, "*")
	c.setDescribe(kmsg.ACLPermissionTypeAllow, kmsg.ACLResourceTypeGroup, "*")
	return c
}

func (c *groupCluster) client(options ...kgo.Opt) *kgo.Client {
	login := kgo.SASL(plain.Auth{User: "admin", Pass: password}.AsMechanism())
	client, err := kgo.NewClient(append(options, login, kgo.DialTLSConfig(c.tls), kgo.SeedBrokers(c.ListenAddrs()...))...)
	c.w.must(err)
	c.w.Cleanup(client.Close)
	return client
}

func (c *groupCluster) setDescribe(permission kmsg.ACLPermissionType, resource kmsg.ACLResourceType, name string) {
	request := kmsg.NewPtrCreateACLsRequest()
	request.Creations = []kmsg.CreateACLsRequestCreation{{
		ResourceType: resource, ResourceName: name, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
		Principal: "User:fleet", Host: "*", Operation: kmsg.ACLOperationDescribe, PermissionType: permission,
	}}
	_, err := request.RequestWith(c.w.Context(), c.admin)
	c.w.must(err)
}

// join returns a live member that has read a record and committed nothing.
func (c *groupCluster) join(group, topic string, options ...kgo.Opt) *kgo.Client {
	c.w.must(c.admin.ProduceSync(c.w.Context(), &kgo.Record{Topic: topic}).FirstErr())
	member := c.client(append(options, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())...)
	c.w.must(member.PollFetches(c.w.Context()).Err())
	return member
}

// commit leaves a group with an offset and without members.
func (c *groupCluster) commit(group, topic string) {
	member := c.join(group, topic)
	c.w.must(member.CommitUncommittedOffsets(c.w.Context()))
	member.Close()
}

// A tappedListener records the keys of the requests with the client id evctl.
type tappedListener struct {
	net.Listener
	keys *sync.Map
}

func (l tappedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return &tappedConn{Conn: conn, keys: l.keys}, err
}

type tappedConn struct {
	net.Conn
	keys    *sync.Map
	pending []byte
}

// Read splits the stream into requests: size, key, version, correlation id, client id.
func (c *tappedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.pending = append(c.pending, p[:n]...)
	for len(c.pending) >= 4 {
		end := 4 + int(binary.BigEndian.Uint32(c.pending))
		if end > len(c.pending) {
			break
		}
		if strings.HasPrefix(string(c.pending[12:end]), "\x00\x05evctl") {
			c.keys.Store(kmsg.Key(binary.BigEndian.Uint16(c.pending[4:])), true)
		}
		c.pending = c.pending[end:]
	}
	return n, err
}

// wantOnlyReads fails if evctl has sent a request that joins, commits or changes anything.
func (c *groupCluster) wantOnlyReads() {
	reads := []kmsg.Key{kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.Metadata, kmsg.FindCoordinator,
		kmsg.ListGroups, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe, kmsg.OffsetFetch}
	for key := range c.sent.Range {
		if !slices.Contains(reads, key.(kmsg.Key)) {
			c.w.Errorf("evctl sent %s", key.(kmsg.Key).Name())
		}
	}
	for _, key := range reads {
		if _, ok := c.sent.Load(key); !ok {
			c.w.Errorf("the tap saw no %s", key.Name())
		}
	}
}

// newGroupFleet has the repositories platform, orders and billing. In orders, a branch breaks OrderPaid.
func newGroupFleet(t *testing.T) *workspace {
	w := newRepository(t, "")
	w.run(0, "rm -rf .git evctl.yaml")
	const contract = "apiVersion: evctl/v1\nkind: Service\n"
	w.write("platform/platform.yaml", "version: 1\nkafka: {tls: {ca: ca.pem}, sasl: {mechanism: plain, user: fleet}}\n")
	w.write("billing/contract.yaml", contract+"metadata: {name: billing, owner: billing-team}\nspec: {consumes: [{topic: orders.events, group: billing-v2, events: {OrderPaid: [1]}, reads: [/total]}]}\n")
	w.write("billing/evctl.yaml", "version: 1\nkafka: {sasl: {mechanism: plain, user: admin}}\n")
	w.write("orders/contract.yaml", contract+"metadata: {name: orders, owner: orders-team}\nspec: {publishes: [{topic: orders.events, events: [OrderPaid]}]}\n")
	w.write("orders/evctl.yaml", "version: 1\nschemas: [{path: 'avro/{subject}.avsc'}]\nconsumers: [../platform/reports/consumers.json]\n")
	w.write("orders/avro/OrderPaid.avsc", `{"type": "record", "name": "OrderPaid", "fields": [{"name": "total", "type": "int"}, {"name": "note", "type": "string"}]}`)
	w.run(0, "for r in orders billing; do git init -qb main $r && git -C $r add -A && git -C $r commit -qm start; done; git clone -q orders change")
	w.run(0, `cd change && git switch -qc change && sed -i 's/"string"/"int"/' avro/OrderPaid.avsc`)
	return w
}

func (w *workspace) listBrokers(brokers ...string) {
	w.write("platform/fleet.yaml", "repositories: [../orders, ../billing]\nbrokers: ['"+strings.Join(brokers, "', '")+"']\n")
}

func (w *workspace) lacks(text, pattern string) {
	w.Helper()
	if found := regexp.MustCompile(pattern).FindString(text); found != "" {
		w.Errorf("found %q in:\n%s", found, text)
	}
}

func TestFleetKnowsConsumerGroups(t *testing.T) {
	t.Parallel()
	const (
		check    = "evctl -C change check --only compat -f markdown"
		backdate = `sed -i -E 's/"day": "[0-9-]+"/"day": "2026-01-02"/' platform/reports/fleet.json`
		page     = "cat platform/reports/index.html"
	)
	w := newGroupFleet(t)
	cluster := newGroupCluster(w, kversion.Stable())
	cluster.commit("billing-v2", "orders.events")
	cluster.commit("stopped", "orders.events")
	cluster.commit(markupGroup, "orders.events")
	cluster.commit("elsewhere", "other.events")
	cluster.join("live", "orders.events")
	//lint:ignore SA1029 the client defines this key
	cluster.join("modern", "orders.events", kgo.WithContext(context.WithValue(t.Context(), "opt_in_kafka_next_gen_balancer_beta", true)))
	w.listBrokers(cluster.ListenAddrs()...)

	// Offsets and members both count. A declared group and another topic's group do not.
	w.run(0, fleetRun)
	cluster.wantOnlyReads()
	comment := w.run(1, check, `break of OrderPaid may also hit readers of orders.events that .*img.*"live", "modern", "stopped" \(as of 2`)
	w.lacks(comment, "billing-v2|elsewhere|[^\\\\`]<img|(?m:^::error)|\x1b")
	w.lacks(w.run(1, "evctl -C change check --only compat", `"stopped"`), "(?m:^::error)|\x1b")
	w.lacks(w.run(0, page, `orders.events</code>.*stopped \(not declared`, `other.events</code>.*elsewhere`), "<img src=x|\x1b")
	w.run(0, "evctl report platform/reports/fleet.json -f json", `"name": "stopped"`)
	w.lacks(w.run(0, "evctl -C orders check --all --only compat"), "stopped")

	// Without a topic the groups cannot be named.
	w.run(1, "mv change/contract.yaml . && "+check+"; code=$?; mv contract.yaml change; exit $code", "topic of OrderPaid is unknown")

	// Only a declared consumer blocks accept. The groups are still named after it.
	const schema = " change/avro/OrderPaid.avsc"
	w.run(0, "mv"+schema+` saved && sed 's/"int"/"boolean"/' orders/avro/OrderPaid.avsc >`+schema)
	w.run(1, "evctl -C change accept --reason unused", "hits the declared consumer billing")
	w.run(0, "mv saved"+schema)
	w.run(0, "evctl -C change accept --reason unused")
	w.run(0, check, `"stopped"`)

	// A denied group keeps its entry and its date.
	w.run(0, backdate)
	cluster.setDescribe(kmsg.ACLPermissionTypeDeny, kmsg.ACLResourceTypeGroup, "stopped")
	const denied = `denied the fleet.*s job access to the consumer group .*stopped.* \(as of 2026-01-02\)`
	w.run(0, fleetRun, denied)
	w.run(0, check, denied, `may also hit .*"live".* and the consumer group "stopped" \(as of 2026-01-02\)`)
	w.run(0, page, denied)

	// Without a login or an answer, the whole list stays.
	w.run(0, backdate)
	const stale = "could not read the brokers, so the consumer groups are as of 2026-01-02"
	w.run(2, "evctl -C platform fleet run", stale, "EVCTL_KAFKA_PASSWORD is not set")
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	w.must(err)
	defer silent.Close()
	w.listBrokers(silent.Addr().String())
	w.run(3, fleetRun+" --broker-timeout 200ms", stale, "within 200ms")
	w.run(0, check, stale, `"live", "modern", "stopped" \(as of 2026-01-02\)`)
	w.run(0, page, stale, "stopped")

	w.listBrokers("fleet:" + password + "@localhost:9092")
	w.run(2, fleetRun, "fleet.yaml: broker 1 is not HOST:PORT")

	// Without brokers there is no list.
	w.write("platform/fleet.yaml", "repositories: [../orders, ../billing]\n")
	w.run(0, fleetRun)
	w.lacks(w.read("platform/reports/consumers.json"), "consumerGroups")
}

// Before Kafka 3.0, a request for offsets has another form.
func TestFleetReadsGroupsOfOldBrokers(t *testing.T) {
	t.Parallel()
	w := newGroupFleet(t)
	cluster := newGroupCluster(w, kversion.V2_8_0())
	cluster.commit("stopped", "orders.events")
	cluster.join("live", "orders.events")
	w.listBrokers(cluster.ListenAddrs()...)
	w.run(0, fleetRun)
	w.run(1, "evctl -C change check --only compat", `"live", "stopped"`)

	w.run(3, "EVCTL_KAFKA_PASSWORD=wrong evctl -C platform fleet run", "could not read the brokers", "platform.yaml")
}
