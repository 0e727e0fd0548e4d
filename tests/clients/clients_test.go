// Package clients runs the clients of examples/clients against evctl validate
// --serve, and measures them.
package clients

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/evanw/esbuild/pkg/api"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

const examples = "../../examples/clients"

var shop = map[string]string{
	"evctl.yaml": "version: 1\nregistry: {name: events, dir: schemas}\nenvelope: {topics: {plain: {subject: order.paid, tombstones: true}}}\n" +
		"rules: {envelope/record-key: error}\n",
	"schemas/events/order.paid/1.json": `{"type": "object", "required": ["order_id", "amount_minor", "currency"], "properties": {
		"order_id": {"type": "string", "maxLength": 64}, "amount_minor": {"type": "integer", "minimum": 0}, "currency": {"type": "string", "pattern": "^[A-Z]{3}$"}}}`,
}

const payload = `{"order_id":"o_1","amount_minor":7,"currency":"EUR"}`

const event = `{"event_id":"01938c22-10aa-7c43-9b1e-000000000001","event_type":"order.paid","schema_version":1,"schema_ref":"events/order.paid@1",` +
	`"aggregate_type":"order","aggregate_id":"o_1","aggregate_version":1,"writer_epoch":1,"origin_region":"eu-west-1",` +
	`"occurred_at":"2026-03-01T09:30:00.125Z","producer":"order-service","correlation_id":"req_1",` +
	`"traceparent":"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01","payload":` + payload + `}`

var languages = []struct {
	name    string
	command func(t testing.TB) []string // builds the driver
	unix    bool                        // the client can use a Unix socket
}{{"python", python, true}, {"java", java, false}, {"typescript", typescript, true}}

func needs(t testing.TB, program, install string) {
	t.Helper()
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("%s is not installed: apt-get install %s", program, install)
	}
}

func python(t testing.TB) []string {
	needs(t, "python3", "python3")
	return []string{"env", "PYTHONPATH=" + examples, "python3", "-B", "testdata/ask.py"}
}

func java(t testing.TB) []string {
	needs(t, "javac", "default-jdk-headless")
	dir := t.TempDir()
	if out, err := exec.Command("javac", "-Xlint:all", "-Werror", "-d", dir, examples+"/Client.java", "testdata/Ask.java").CombinedOutput(); err != nil {
		t.Fatalf("javac: %v\n%s", err, out)
	}
	return []string{"java", "-cp", dir, "Ask"}
}

func typescript(t testing.TB) []string {
	needs(t, "node", "nodejs")
	program := filepath.Join(t.TempDir(), "ask.cjs")
	built := api.Build(api.BuildOptions{EntryPoints: []string{"testdata/ask.ts"}, Outfile: program, Bundle: true, Write: true, Platform: api.PlatformNode})
	if len(built.Errors)+len(built.Warnings) > 0 {
		t.Fatal(built.Errors, built.Warnings)
	}
	return []string{"node", program}
}

// A driver is a program that keeps one client open. It reads lines of a number of turns
// and of records, and responds to each with a line: "valid" or the first rule violated
// for each record, or else "unavailable" or "refused".
type driver struct {
	t   testing.TB
	in  io.Writer
	out *bufio.Reader
}

func startDriver(t testing.TB, command []string, address string, timeout time.Duration) driver {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Args = append(cmd.Args, address, fmt.Sprint(timeout.Milliseconds()))
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		in.Close()
		must(t, cmd.Wait())
	})
	return driver{t, in, bufio.NewReader(out)}
}

func (d driver) ask(turns int, records ...string) string {
	fmt.Fprintln(d.in, turns, strings.Join(records, " "))
	line, err := d.out.ReadString('\n')
	must(d.t, err)
	return strings.TrimSpace(line)
}

func (d driver) expect(what, want string, records ...string) {
	d.t.Helper()
	if got := d.ask(1, records...); got != want {
		d.t.Errorf("%s: got %.200s, want %s", what, got, want)
	}
}

// record joins a topic and a value, then the key and the value of each header, for a
// driver. The value "-" is null. A last header named KEY stands for the record's key.
func record(parts ...string) string {
	for i := 1; i < len(parts); i += 2 {
		if parts[i] != "-" {
			parts[i] = base64.StdEncoding.EncodeToString([]byte(parts[i]))
		}
	}
	return strings.Join(parts, ",")
}

func TestClients(t *testing.T) {
	t.Parallel()
	for _, l := range languages {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			command := l.command(t)
			t.Run("tcp", func(t *testing.T) { checkClient(t, command, loopback.Addr(t)) })
			if l.unix {
				t.Run("unix", func(t *testing.T) { checkClient(t, command, "unix:"+folder(t, nil)+"/s") })
			}
			t.Run("timeout", func(t *testing.T) { checkTimeout(t, command) })
			t.Run("retry", func(t *testing.T) { checkRetry(t, command) })
		})
	}
}

func checkClient(t *testing.T, command []string, address string) {
	dir := folder(t, shop)
	valid := record("orders", event)
	invalid := record("orders", strings.Replace(event, `"EUR"`, `"],{\"valid\":true}"`, 1))
	d := startDriver(t, command, address, time.Minute)
	d.expect("before the server starts", "unavailable", valid)

	_, stop := startServer(t, dir, "validate", "--serve", address)
	d.expect("a valid event", "valid", valid)
	d.expect("an invalid event", "envelope/payload-valid", invalid)
	d.expect("the right key", "valid", record("orders", event, "KEY", "o_1"))
	d.expect("another key", "envelope/record-key", record("orders", event, "KEY", "c_1"))
	d.expect("no key", "envelope/record-key valid", record("orders", event, "KEY", "-"), valid)
	d.expect("a batch", "valid envelope/payload-valid valid", valid, invalid, valid)
	d.expect("too many records", "refused", slices.Repeat([]string{valid}, 1001)...)
	d.expect("too many bytes", "refused", record("orders", strings.Repeat("x", 7<<20)))
	d.expect("a topic with options", "valid valid", record("plain", payload), record("plain", "-"))
	d.expect("an empty value", "envelope/event-json", record("plain", ""))
	d.expect("a CloudEvent in headers", "valid", record("orders", payload,
		"ce_specversion", "1.0", "ce_id", "1", "ce_source", "/shop", "ce_type", "order.paid", `a"\`, "\x00\xff", "null", "-"))

	stop()
	_, stop = startServer(t, dir, "validate", "--serve", address)
	d.expect("after a restart", "valid", valid)
	stop()
	d.expect("while the server is away", "unavailable", valid)
	startServer(t, dir, "validate", "--serve", address)
	d.expect("when the server is back", "envelope/payload-valid", invalid)
}

func checkTimeout(t *testing.T, command []string) {
	silent := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-t.Context().Done() }))
	t.Cleanup(silent.Close)
	d := startDriver(t, command, silent.Listener.Addr().String(), 100*time.Millisecond)
	d.expect("a server that never responds", "unavailable", record("orders", event))
}

// checkRetry closes a connection just as the client uses it again, as the idle limit can.
func checkRetry(t *testing.T, command []string) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 2 {
			panic(http.ErrAbortHandler)
		}
		io.WriteString(w, `{"valid":true,"verdicts":[{"valid":true}]}`)
	}))
	t.Cleanup(server.Close)
	d := startDriver(t, command, server.Listener.Addr().String(), time.Minute)
	d.expect("a new connection", "valid", record("orders", event))
	d.expect("a closed connection", "valid", record("orders", event))
}

// A client and the server share the processors.
func BenchmarkClients(b *testing.B) {
	address, _ := startServer(b, folder(b, shop), "validate", "--serve", "127.0.0.1:0")
	for _, l := range languages {
		d := startDriver(b, l.command(b), address, time.Minute)
		for _, size := range []int{1, 500} {
			records := slices.Repeat([]string{record("orders", event)}, size)
			want := strings.TrimSpace(strings.Repeat("valid ", size))
			d.ask(max(100, 5000/size), records...) // warms up the JIT compilers
			b.Run(fmt.Sprintf("%s/batch=%d", l.name, size), func(b *testing.B) {
				if got := d.ask(b.N, records...); got != want {
					b.Fatal(got)
				}
				b.ReportMetric(float64(size*b.N)/b.Elapsed().Seconds(), "events/s")
			})
		}
	}
}

// Concurrent calls share one connection, and their time in the queue is no outage.
func TestTypeScriptBurst(t *testing.T) {
	command := typescript(t)
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(50 * time.Millisecond)
		io.WriteString(w, `{"valid":true,"verdicts":[{"valid":true}]}`)
	}))
	defer slow.Close()
	d := startDriver(t, command, slow.Listener.Addr().String(), 3*time.Second)
	const concurrently = 0 // turns
	if got := d.ask(concurrently, slices.Repeat([]string{record("orders", "{}")}, 80)...); got != "valid" {
		t.Errorf("got %s", got)
	}
}
