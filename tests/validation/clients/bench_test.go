//go:build peers && linux

package clients

import (
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/evanw/esbuild/pkg/api"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

// release04 is the commit that has the HTTP clients.
const release04 = "e7fa9d2"

var records = flag.Int("records", 20_000, "how many records the slowest programs validate after their warm-up")

// TestCost needs peers.sh: make bench-packages.
func TestCost(t *testing.T) {
	bundle := writeBundle(t)
	old := httpClients(t)
	for _, language := range drivers.Languages() {
		t.Run(language.Name, func(t *testing.T) {
			driver := language.FromRelease(t, os.Getenv("EVCTL_DIST"))
			ours := cost(t, "the package", 3**records, func(n string) {
				driver.Lines(t, on("orders", event).line(), "repeat", bundle, n)
			})
			overHTTP := cost(t, "HTTP", *records, func(n string) { old[language.Name].ask(t, bundle, n) })
			checkRatio(t, "HTTP", overHTTP/ours, 10)
			compareWithPeers(t, language.Name, ours)
		})
	}
}

// TestCostOfBatches reports the share of its throughput that a Python producer keeps. The broker's time does not count.
func TestCostOfBatches(t *testing.T) {
	bundle := writeBundle(t)
	python := drivers.PythonWith(t, evctl, "confluent_kafka")
	program, err := filepath.Abs("testdata/throughput.py")
	must(t, err)
	for topic, record := range map[string]string{"plain": payload, "orders": event} {
		cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topic))
		must(t, err)
		t.Cleanup(cluster.Close)
		kept := python.Lines(t, "", program, bundle, cluster.ListenAddrs()[0], topic, record, strconv.Itoa(3**records))
		t.Logf("%d bytes: validate_many keeps %s", len(record), kept[0])
	}
}

func compareWithPeers(t *testing.T, language string, ours float64) {
	schema, err := os.ReadFile("testdata/peers/event.json")
	must(t, err)
	peer := func(name string, n int, args ...string) float64 {
		return cost(t, name, n, func(n string) { drivers.Driver{Args: args}.Lines(t, "", string(schema), event, n) })
	}
	python := func(name string, n int) float64 {
		return peer(name, n, os.Getenv("EVCTL_TEST_PYTHON"), "-B", "testdata/peers/native.py", name)
	}
	many := 50 * *records
	switch language {
	case "python":
		confluent := python("confluent-validating", *records) - python("confluent-serializing", *records)
		checkRatio(t, "Confluent's validation", confluent/ours, 5)
		checkRatio(t, "jsonschema-rs", python("jsonschema-rs", many)/ours, 0)
	case "node":
		checkRatio(t, "ajv", peer("ajv", many, "node", "testdata/peers/native.js")/ours, 0)
	case "java":
		classes := t.TempDir()
		classPath := classes + ":" + os.Getenv("EVCTL_JARS") + "/*"
		output(t, exec.Command("javac", "-proc:none", "-d", classes, "-cp", classPath, "testdata/peers/Native.java"))
		checkRatio(t, "networknt", peer("networknt", many, "java", "-cp", classPath, "Native")/ours, 0)
	}
}

func checkRatio(t *testing.T, name string, ratio, target float64) {
	t.Logf("the ratio to %s: %.3g", name, ratio)
	if ratio < target {
		t.Errorf("%s: the target is %g", name, target)
	}
}

// cost returns the microseconds of CPU that one record takes in all the processes that run starts and waits for.
// A run of n records is subtracted from a run of 2n, which removes the start and the warm-up.
func cost(t *testing.T, name string, n int, run func(n string)) float64 {
	measure := func(n int) time.Duration {
		before := timeOfChildren(t)
		run(strconv.Itoa(n))
		return timeOfChildren(t) - before
	}
	extra := measure(2*n) - measure(n)
	each := float64(extra.Microseconds()) / float64(n)
	t.Logf("%s: %.1f µs", name, each)
	if each <= 0 {
		t.Fatal("the machine is too busy to measure on")
	}
	return each
}

func timeOfChildren(t *testing.T) time.Duration {
	var usage syscall.Rusage
	must(t, syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

type httpClient struct {
	driver  drivers.Driver
	address string
}

// httpClients builds the clients of release 0.4 with their drivers. Each uses a Unix socket if it can.
func httpClients(t *testing.T) map[string]httpClient {
	dir := folder(t, nil)
	archive := filepath.Join(dir, "release.tar")
	output(t, exec.Command("git", "-C", "../../..", "archive", "-o", archive, release04, "examples/clients", "tests/clients/testdata"))
	output(t, exec.Command("tar", "-C", dir, "-xf", archive))
	clients, ask := dir+"/examples/clients", dir+"/tests/clients/testdata"
	output(t, exec.Command("javac", "-d", dir, clients+"/Client.java", ask+"/Ask.java"))
	built := api.Build(api.BuildOptions{EntryPoints: []string{ask + "/ask.ts"}, Outfile: dir + "/ask.cjs", Bundle: true, Write: true, Platform: api.PlatformNode})
	if len(built.Errors) > 0 {
		t.Fatal(built.Errors)
	}
	socket := "unix:" + dir + "/s"
	return map[string]httpClient{
		"python": {drivers.Driver{Args: []string{"python3", ask + "/ask.py"}, Env: []string{"PYTHONPATH=" + clients}}, socket},
		"node":   {drivers.Driver{Args: []string{"node", dir + "/ask.cjs"}}, socket},
		"java":   {drivers.Driver{Args: []string{"java", "-cp", dir, "Ask"}}, loopback.Addr(t)},
	}
}

func (c httpClient) ask(t *testing.T, bundle, n string) {
	_, stop := startServer(t, t.TempDir(), "serve", "--listen", c.address, "--bundle", bundle)
	defer stop()
	input := fmt.Sprintf("%s orders,%s\n", n, field([]byte(event)))
	if got := c.driver.Lines(t, input, c.address, "60000"); got[0] != "valid" {
		t.Fatalf("got %q", got)
	}
}

// TestCostOfStart reports the medians of the time until the child's first frame, and of its resident memory then.
func TestCostOfStart(t *testing.T) {
	bundle := writeBundle(t)
	const starts = 21
	var waits, cpu, memory []int64
	for range starts {
		child := exec.Command(evctl, "serve", "--stdio", "--bundle", bundle)
		in, err := child.StdinPipe()
		must(t, err)
		out, err := child.StdoutPipe()
		must(t, err)
		before, start := timeOfChildren(t), time.Now()
		must(t, child.Start())
		must(t, binary.Read(out, binary.BigEndian, new(uint32)))
		waits = append(waits, time.Since(start).Milliseconds())
		memory = append(memory, residentKiB(t, child.Process.Pid)>>10)
		must(t, in.Close())
		io.Copy(io.Discard, out)
		must(t, child.Wait())
		cpu = append(cpu, (timeOfChildren(t) - before).Milliseconds())
	}
	median := func(values []int64) int64 { return slices.Sorted(slices.Values(values))[starts/2] }
	t.Logf("the child is ready after %d ms, with %d ms of CPU, and holds %d MiB", median(waits), median(cpu), median(memory))
}

func residentKiB(t *testing.T, process int) int64 {
	size, err := strconv.ParseInt(strings.TrimSpace(output(t, exec.Command("ps", "-o", "rss=", "-p", strconv.Itoa(process)))), 10, 64)
	must(t, err)
	return size
}
