package live

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"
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
		kfake.SeedTopics(partitions, OrdersTopic, LedgerTopic, AuditTopic),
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

	sick    atomic.Pointer[sickTopic]
	refused atomic.Int64 // requests with records of the sick topic
}

// A sickTopic has too few replicas. The proxy hides it from the broker under another name and id,
// and changes the broker's error. So the other topics of a request are served.
type sickTopic struct {
	name string
	id   [16]byte
}

func (t *sickTopic) alias() sickTopic {
	alias := sickTopic{strings.ToUpper(t.name), t.id}
	alias.id[0]++
	return alias
}

// hide returns a changed copy of a request that produces to the topic, or nil.
func (t *sickTopic) hide(request []byte) []byte {
	if t == nil || kmsg.Key(binary.BigEndian.Uint16(request[4:])) != kmsg.Produce {
		return nil
	}
	alias := t.alias()
	hidden := bytes.ReplaceAll(bytes.ReplaceAll(request, t.id[:], alias.id[:]), []byte(t.name), []byte(alias.name))
	if bytes.Equal(hidden, request) {
		return nil
	}
	return hidden
}

// refuse rewrites the reply to a hidden request. It returns nil if it cannot read the reply.
func (t *sickTopic) refuse(request, reply []byte) []byte {
	response, header := kmsg.ProduceResponse{Version: int16(binary.BigEndian.Uint16(request[6:]))}, 8
	if response.IsFlexible() {
		header++ // no tags
	}
	if response.ReadFrom(reply[header:]) != nil {
		return nil
	}
	for i, alias := 0, t.alias(); i < len(response.Topics); i++ {
		if topic := &response.Topics[i]; topic.Topic == alias.name || topic.TopicID == alias.id {
			topic.Topic, topic.TopicID = t.name, t.id
			for p := range topic.Partitions {
				topic.Partitions[p].ErrorCode = kerr.NotEnoughReplicas.Code
			}
		}
	}
	reply = response.AppendTo(slices.Clone(reply[:header]))
	binary.BigEndian.PutUint32(reply, uint32(len(reply)-4))
	return reply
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
	type exchange struct {
		request []byte
		hidden  *sickTopic
	}
	var pending sync.Map // by correlation id
	go func() {
		defer client.Close()
		copyFrames(client, server, func(reply []byte) []byte {
			value, _ := pending.LoadAndDelete(string(reply[4:8]))
			switch e, ok := value.(exchange); {
			case ok && !p.beforeReply.pass(e.request):
				return nil
			case e.hidden != nil:
				p.refused.Add(1)
				return e.hidden.refuse(e.request, reply)
			}
			return reply
		})
	}()
	copyFrames(server, client, func(request []byte) []byte {
		e, sick := exchange{request: request}, p.sick.Load()
		if hidden := sick.hide(request); hidden != nil {
			e = exchange{hidden, sick}
		}
		pending.Store(string(request[8:12]), e)
		if !p.beforeRequest.pass(request) {
			return nil
		}
		return e.request
	})
}

// copyFrames writes what pass makes of each frame, and stops at nil.
func copyFrames(to io.Writer, from io.Reader, pass func(frame []byte) []byte) {
	for {
		frame := make([]byte, 4, 12)
		if _, err := io.ReadFull(from, frame); err != nil {
			return
		}
		frame = append(frame, make([]byte, binary.BigEndian.Uint32(frame))...)
		if _, err := io.ReadFull(from, frame[4:]); err != nil {
			return
		}
		if frame = pass(frame); frame == nil {
			return
		}
		if _, err := to.Write(frame); err != nil {
			return
		}
	}
}
