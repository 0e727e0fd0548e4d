package server

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
)

// The sides of a comparison take turns, so that all meet the same load of the machine.
const (
	rounds      = 9
	turn        = 250 * time.Millisecond
	connections = 16
)

// order returns the registration of a record with twelve fields, and of one more for each version.
func order(label string, version int) string {
	var fields []string
	for i := range 10 + version {
		fields = append(fields, fmt.Sprintf(`{"name":"field%d","type":["null","string"],"default":null}`, i))
	}
	return avro(label, fields...)
}

func BenchmarkGetByID(b *testing.B) {
	postgres := pgtest.Shared(b)
	var sides []*side
	var body string
	add := func(name string, n *node) {
		path := fmt.Sprint("/schemas/ids/", n.must(n.register("order", order("order", 1))).version().ID)
		if body == "" {
			body = n.must(n.get("%s", path)).body
		}
		request := wire("GET", path, "")
		sides = append(sides, &side{name: name, node: n, next: func() [][]byte { return [][]byte{request} }})
	}
	add("embedded", embedded(b))
	add("postgres", serve(b, "--store", postgres.Database(b)))
	if n := peer(b, postgres); n != nil {
		add("peer", n)
	}
	bare := launch(b, func() *exec.Cmd {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), bareBody+"="+body)
		return cmd
	})
	bare.awaitAddress()
	sides = append(sides, &side{name: "bare", node: bare, next: sides[0].next})
	measure(b, sides...)
	for _, ours := range sides[:2] {
		for _, other := range sides[2:] {
			compare(b, ours, other)
		}
	}
}

// registrations returns a side that registers three versions of each new subject.
func registrations(name string, n *node) *side {
	var count atomic.Int64
	return &side{name: name, node: n, next: func() (requests [][]byte) {
		subject := fmt.Sprint("new", count.Add(1))
		for version := 1; version <= 3; version++ {
			requests = append(requests, wire("POST", "/subjects/"+subject+"/versions", order(subject, version)))
		}
		return requests
	}}
}

func BenchmarkRegister(b *testing.B) {
	postgres := &pgtest.New(b, "fsync=on").Cluster
	other := peer(b, postgres)
	if other == nil {
		b.Skip("EVCTL_BENCH_PEER does not name a peer: see docs/performance.md")
	}
	ours, theirs := registrations("postgres", serve(b, "--store", postgres.Database(b))), registrations("peer", other)
	measure(b, ours, theirs)
	compare(b, ours, theirs)
}

func BenchmarkTenTimesTheSubjects(b *testing.B) {
	b.Run("embedded", func(b *testing.B) { growth(b, func() *node { return embedded(b) }) })
	b.Run("postgres", func(b *testing.B) {
		postgres := pgtest.Shared(b)
		growth(b, func() *node { return serve(b, "--store", postgres.Database(b)) })
	})
}

// growth reports the costs with 10,000 subjects as multiples of those with 1,000.
func growth(b *testing.B, open func() *node) {
	sizes := [2]int{1_000, 10_000}
	var nodes [2]*node
	for i, size := range sizes {
		nodes[i] = open()
		together(writers, func(w int) {
			for s := w; s < size && !b.Failed(); s += writers {
				if r := nodes[i].register(fmt.Sprint("old", s), order(fmt.Sprint("old", s), 1)); !r.ok() {
					b.Error(r)
				}
			}
		})
	}
	var startup, registration [2][]float64
	for round := range rounds {
		for i, n := range nodes {
			n.kill()
			start := time.Now()
			n.restart()
			n.must(n.get("/schemas/ids/1"))
			startup[i] = append(startup[i], time.Since(start).Seconds())
			for s := range 10 { // few, so that the sizes stay as they are
				subject := fmt.Sprint("old", round*10+s)
				start := time.Now()
				n.must(n.register(subject, order(subject, 2)))
				n.must(n.register("new-"+subject, order("new-"+subject, 1)))
				registration[i] = append(registration[i], time.Since(start).Seconds()/2)
			}
		}
	}
	var memory [2]float64
	for i, n := range nodes {
		for id := range sizes[i] {
			n.must(n.get("/schemas/ids/%d", id+1))
		}
		_, peak, _ := strings.Cut(n.proc("status"), "VmHWM:")
		fmt.Sscan(peak, &memory[i])
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(startup[1])/median(startup[0]), "startup-ratio")
	b.ReportMetric(median(registration[1])/median(registration[0]), "registration-ratio")
	b.ReportMetric(memory[1]/memory[0], "memory-ratio")
	b.Logf("with %d subjects: start-up %.0f ms, registration %.1f ms, memory %.0f MiB", sizes[1], 1000*median(startup[1]), 1000*median(registration[1]), memory[1]/1024)
}

// peer starts the command in EVCTL_BENCH_PEER, if there is one. The command must listen on
// 127.0.0.1:$PORT, and gets an empty database in PGHOST, PGPORT, PGUSER and PGDATABASE.
func peer(b *testing.B, postgres *pgtest.Cluster) *node {
	command := os.Getenv("EVCTL_BENCH_PEER")
	if command == "" {
		return nil
	}
	address := loopback.Addr(b)
	_, port, _ := net.SplitHostPort(address)
	database, _ := url.Parse(postgres.Database(b))
	n := launch(b, func() *exec.Cmd {
		cmd := exec.Command("sh", "-c", "exec "+command)
		cmd.Dir = b.TempDir()
		cmd.Env = append(os.Environ(), "PORT="+port, "PGHOST="+database.Hostname(),
			"PGPORT="+database.Port(), "PGUSER="+database.User.Username(), "PGDATABASE="+database.Path[1:])
		return cmd
	})
	n.setAddress("http://" + address)
	eventually(b, "the peer answers", func() bool {
		select {
		case <-n.exited:
			b.Fatal("the peer has ended")
		default:
		}
		return n.get("/subjects").ok()
	})
	n.must(n.put("/config", `{"compatibility":"FULL_TRANSITIVE"}`))
	return n
}

// A side is a server under load, and its results by round.
type side struct {
	name string
	node *node
	next func() [][]byte // requests for one connection, in order

	perSecond, perCPUSecond []float64
}

func measure(b *testing.B, sides ...*side) {
	for round := range rounds + 1 {
		for i := range sides {
			s := sides[(round+i)%len(sides)]
			var count atomic.Int64
			cpu, start := s.node.cpu(), time.Now()
			together(connections, func(int) {
				sent, err := s.drive(start.Add(turn))
				if count.Add(sent); err != nil {
					b.Errorf("%s: %v", s.name, err)
				}
			})
			if b.Failed() {
				b.FailNow()
			}
			if round > 0 { // the first round warms up
				s.perSecond = append(s.perSecond, float64(count.Load())/time.Since(start).Seconds())
				s.perCPUSecond = append(s.perCPUSecond, float64(count.Load())/(s.node.cpu()-cpu).Seconds())
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	for _, s := range sides {
		b.Logf("%s: %.0f requests/s, %.0f µs of CPU time each", s.name, median(s.perSecond), 1e6/median(s.perCPUSecond))
	}
}

// compare reports the medians of the rounds' ratios. Above 1, ours is faster.
func compare(b *testing.B, ours, other *side) {
	ratio := func(x, y []float64) float64 {
		ratios := make([]float64, len(x))
		for i := range x {
			ratios[i] = x[i] / y[i]
		}
		return median(ratios)
	}
	b.ReportMetric(ratio(ours.perSecond, other.perSecond), ours.name+"/"+other.name)
	b.ReportMetric(ratio(ours.perCPUSecond, other.perCPUSecond), ours.name+"/"+other.name+"-by-cpu")
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func wire(method, path, body string) []byte {
	request := method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: " + mediaType + "\r\n"
	if body != "" {
		request += fmt.Sprintf("Content-Type: %s\r\nContent-Length: %d\r\n", mediaType, len(body))
	}
	return []byte(request + "\r\n" + body)
}

// drive sends requests on one connection. net/http's client would cost more than the servers do.
func (s *side) drive(until time.Time) (sent int64, err error) {
	conn, err := net.Dial("tcp", strings.TrimPrefix(s.node.address(), "http://"))
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	conn.SetDeadline(until.Add(patience))
	replies := bufio.NewReader(conn)
	for time.Now().Before(until) {
		for _, request := range s.next() {
			if _, err := conn.Write(request); err != nil {
				return sent, err
			}
			if err := skipResponse(replies); err != nil {
				return sent, err
			}
			sent++
		}
	}
	return sent, nil
}

// skipResponse reads a response, which must have status 200.
func skipResponse(r *bufio.Reader) error {
	if _, err := r.Peek(1); err != nil {
		return err
	}
	arrived, _ := r.Peek(r.Buffered())
	head, _, whole := bytes.Cut(arrived, []byte("\r\n\r\n"))
	if _, field, found := bytes.Cut(head, []byte("\r\nContent-Length: ")); whole && found && bytes.HasPrefix(head, []byte("HTTP/1.1 200")) {
		field, _, _ = bytes.Cut(field, []byte("\r"))
		length, _ := strconv.Atoi(string(field))
		_, err := r.Discard(len(head) + 4 + length)
		return err
	}
	reply, err := http.ReadResponse(r, nil)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(reply.Body)
	if reply.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s", reply.Status, body)
	}
	return err
}

func (n *node) proc(file string) string {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", n.process.Process.Pid, file))
	if err != nil {
		n.t.Fatal(err)
	}
	return string(text)
}

// cpu returns the CPU time of the process's threads so far.
func (n *node) cpu() (total time.Duration) {
	threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", n.process.Process.Pid))
	for _, thread := range threads {
		var nanoseconds int64
		fmt.Sscan(n.proc("task/"+thread.Name()+"/schedstat"), &nanoseconds)
		total += time.Duration(nanoseconds)
	}
	return total
}
