package live

import (
	"encoding/binary"
	"io"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	partitions = 3

	// sessionTimeout is the shortest that Kafka allows by default, in milliseconds. With the clients'
	// 45 s, a killed consumer would hold its partitions for most of a run.
	sessionTimeout = 6000
)

// NewBroker starts kfake at addr, and has it tell clients to connect to advertised. With a
// directory, it syncs each write to disk there and recovers from it.
func NewBroker(addr, advertised, dir string) (*kfake.Cluster, error) {
	public, err := net.ResolveTCPAddr("tcp", advertised)
	if err != nil {
		return nil, err
	}
	options := []kfake.Opt{
		kfake.NumBrokers(1),
		kfake.SeedTopics(partitions, OrdersTopic, LedgerTopic),
		kfake.ListenFn(func(network, _ string) (net.Listener, error) {
			listener, err := net.Listen(network, addr)
			return advertiser{listener, public}, err
		}),
	}
	if dir != "" {
		options = append(options, kfake.DataDir(dir), kfake.SyncWrites())
	}
	cluster, err := kfake.NewCluster(options...)
	if err != nil {
		return nil, err
	}
	cluster.ControlKey(kmsg.JoinGroup.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		r.(*kmsg.JoinGroupRequest).SessionTimeoutMillis = sessionTimeout
		return nil, nil, false
	})
	return cluster, nil
}

type advertiser struct {
	net.Listener
	addr net.Addr
}

func (a advertiser) Addr() net.Addr { return a.addr }

// A brokerProxy forwards Kafka's protocol, and has traps for a request and for its reply. Both are
// given the request: its size (4 bytes), API key (2), version (2), correlation id (4) and the rest.
type brokerProxy struct {
	net.Listener
	beforeRequest, beforeReply trap[[]byte]
}

func (p *brokerProxy) serve(broker string) {
	for {
		client, err := p.Accept()
		if err != nil {
			return
		}
		go p.forward(client, broker)
	}
}

func (p *brokerProxy) forward(client net.Conn, broker string) {
	defer client.Close()
	server, err := net.Dial("tcp", broker)
	if err != nil {
		return
	}
	defer server.Close()
	var pending sync.Map // requests by correlation id
	go func() {
		defer client.Close()
		copyFrames(client, server, func(reply []byte) bool {
			request, ok := pending.LoadAndDelete(string(reply[4:8]))
			return !ok || p.beforeReply.pass(request.([]byte))
		})
	}()
	copyFrames(server, client, func(request []byte) bool {
		pending.Store(string(request[8:12]), request)
		return p.beforeRequest.pass(request)
	})
}

func copyFrames(to io.Writer, from io.Reader, pass func(frame []byte) bool) {
	for {
		frame := make([]byte, 4, 12)
		if _, err := io.ReadFull(from, frame); err != nil {
			return
		}
		frame = append(frame, make([]byte, binary.BigEndian.Uint32(frame))...)
		if _, err := io.ReadFull(from, frame[4:]); err != nil || !pass(frame) {
			return
		}
		if _, err := to.Write(frame); err != nil {
			return
		}
	}
}
