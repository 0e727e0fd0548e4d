package validator

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

const (
	bulkEvents = 200_000
	bulkRounds = 7
)

// bulkFile writes valid events, in the order of 1,000 aggregates.
func bulkFile(b *testing.B) string {
	r := rand.New(rand.NewPCG(7, 7))
	var text strings.Builder
	for i := range bulkEvents {
		event, payload := benchFields(r)
		event[5].value, event[6].value, event[7].value = fmt.Sprintf(`"acc_%d"`, i%1000), fmt.Sprint(i/1000+1), "1"
		text.WriteString(written(append(event, field{"payload", written(payload, ",", ":")}), ",", ":") + "\n")
	}
	file := filepath.Join(b.TempDir(), "events.ndjson")
	if err := os.WriteFile(file, []byte(text.String()), 0o600); err != nil {
		b.Fatal(err)
	}
	return file
}

// validated has evctl judge the file.
func validated(b *testing.B, stream envelope.Stream) func(io.Reader) int {
	checker := envelope.NewChecker(benchSource(b), envelope.Options{Registry: "events"})
	return func(r io.Reader) int {
		stream.Name, stream.Reader = "e", r
		stream.Stored, _ = r.(io.ReaderAt)
		s, err := checker.Read(context.Background(), stream, func(f evctl.Finding) { b.Error(f) })
		if err != nil {
			b.Error(err)
		}
		return s.Valid
	}
}

// newlines reads blocks and counts the line breaks in them: the least that
// reading NDJSON takes.
func newlines(r io.Reader) (lines int) {
	buf := make([]byte, 1<<16)
	for {
		n, err := r.Read(buf)
		lines += bytes.Count(buf[:n], []byte("\n"))
		if err != nil {
			return lines
		}
	}
}

// lines reads the file line by line as Go programs do.
func lines(r io.Reader) (lines int) {
	s := bufio.NewScanner(r)
	for s.Scan() {
		lines++
	}
	return lines
}

// BenchmarkBulk measures a file in the page cache, in computing time on one
// processor, beside reading it and counting its lines, and beside ajv: with the
// checks of the stream's order, and each event alone, which is all that ajv does.
func BenchmarkBulk(b *testing.B) {
	file := bulkFile(b)
	b.Run("ordered", func(b *testing.B) { bulk(b, file, envelope.Stream{Workers: 1}) })
	b.Run("unordered", func(b *testing.B) { bulk(b, file, envelope.Stream{Workers: 1, Unordered: true}) })
}

func bulk(b *testing.B, file string, stream envelope.Stream) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	reading := func(name string, read func(io.Reader) int) runner {
		return runner{name, computing(bulkEvents, func() { readAll(b, file, read) })}
	}
	runners := []runner{reading("evctl", validated(b, stream)), reading("newlines", newlines), reading("lines", lines)}
	inTurns(b, bulkRounds, append(runners, ajv(b, file, "chunked", 1, bulkEvents)...))
}

func readAll(b *testing.B, file string, read func(io.Reader) int) {
	f, err := os.Open(file)
	if err != nil {
		b.Error(err)
		return
	}
	defer f.Close()
	if n := read(f); n != bulkEvents {
		b.Errorf("%d events, want %d", n, bulkEvents)
	}
}

// BenchmarkTwoWorkers measures how much sooner two workers are done on two
// processors than one on one. Beside it stands what two runs that share nothing
// gain (apart): where that is well below 2, the processors are not idle, or share
// a core or its caches.
func BenchmarkTwoWorkers(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	file := bulkFile(b)
	one, other, two := validated(b, envelope.Stream{Workers: 1}), validated(b, envelope.Stream{Workers: 1}), validated(b, envelope.Stream{Workers: 2})
	seconds := func(processors int, runs ...func(io.Reader) int) float64 {
		runtime.GOMAXPROCS(processors)
		start := time.Now()
		var all sync.WaitGroup
		for _, run := range runs {
			all.Go(func() { readAll(b, file, run) })
		}
		all.Wait()
		return time.Since(start).Seconds()
	}
	var alone, shared, apart []float64
	for b.Loop() {
		for range 3 * bulkRounds {
			alone, shared, apart = append(alone, seconds(1, one)), append(shared, seconds(2, two)), append(apart, seconds(2, one, other)/2)
		}
	}
	median := func(list []float64) float64 { return slices.Sorted(slices.Values(list))[len(list)/2] }
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(alone)/median(shared), "x:one")
	b.ReportMetric(slices.Min(alone)/slices.Min(shared), "min-x:one")
	b.ReportMetric(median(alone)/median(apart), "apart-x:one")
}
