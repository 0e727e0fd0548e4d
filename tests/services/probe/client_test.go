package probe

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/rfc/certify"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// A caller is a client that follows the standard, except as its fields say.
type caller struct {
	operations        int // the default is certify.Operations
	key, body         func(operation, attempt int) string
	ignoresRetryAfter int  // the status whose header is ignored
	retryCost         int  // in operations; the default is 10
	hasNoReserve      bool // starts with an empty budget
	neverRetries      bool
}

func (c caller) run(url string) {
	if c.key == nil {
		c.key = func(operation, _ int) string { return fmt.Sprintf("key-%016d", operation) }
	}
	if c.body == nil {
		c.body = func(operation, _ int) string { return fmt.Sprintf(`{"n":%d}`, operation) }
	}
	cost := cmp.Or(c.retryCost, 10)
	tokens := 10 * cost
	if c.hasNoReserve {
		tokens = 0
	}
	for operation := range cmp.Or(c.operations, certify.Operations) {
		tokens = min(tokens+1, 10*cost)
		for attempt := 0; ; attempt++ {
			status, wait := post(url, c.key(operation, attempt), c.body(operation, attempt))
			givesUp := c.neverRetries || attempt == 2 || tokens < cost
			if status == http.StatusCreated || givesUp {
				break
			}
			tokens -= cost
			if status != c.ignoresRetryAfter {
				time.Sleep(wait)
			}
		}
	}
}

// post sends one attempt. The status is -1 if there is no response.
func post(url, key, body string) (status int, retryAfter time.Duration) {
	request, _ := http.NewRequest(http.MethodPost, url, io.NopCloser(strings.NewReader(body))) // net/http cannot resend this body
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return -1, 0
	}
	defer response.Body.Close()
	io.Copy(io.Discard, response.Body)
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
	return response.StatusCode, time.Duration(seconds) * time.Second
}

// throughTransport returns a client in which several workers share one idempotency.Transport.
func throughTransport(workers int) func(url string) {
	return func(url string) {
		client := &http.Client{Transport: &idempotency.Transport{}}
		var group sync.WaitGroup
		for worker := range workers {
			group.Go(func() {
				for n := worker; n < certify.Operations; n += workers {
					if response, err := client.Post(url, "text/plain", strings.NewReader(strconv.Itoa(n))); err == nil {
						response.Body.Close()
					}
				}
			})
		}
		group.Wait()
	}
}

// outcomes has a letter for each of valid-key, distinct-keys, same-key, retry-after and retry-budget.
func outcomes(r certify.Report) string {
	var letters string
	for _, result := range r.Results {
		letters += string(result.Outcome[:1])
	}
	return letters
}

func TestClientsAreJudged(t *testing.T) {
	t.Parallel()
	always := func(text string) func(int, int) string { return func(int, int) string { return text } }
	byOperation := func(format string) func(int, int) string {
		return func(operation, _ int) string { return fmt.Sprintf(format, operation) }
	}
	byAttempt := func(operation, attempt int) string { return fmt.Sprintf("%016d-%d", operation, attempt) }
	reordered := func(operation, attempt int) string {
		return fmt.Sprintf([]string{`{"a":1,"n":%d}`, `{"n": %d, "a": 1}`}[attempt%2], operation)
	}
	lastIsLarge := func(operation, _ int) string { return strings.Repeat("x", operation<<20+1) }
	var group sync.WaitGroup
	for _, c := range []struct {
		name string
		run  func(url string)
		want string // see outcomes: pass, fail or inconclusive
	}{
		{"the library", throughTransport(1), "ppppp"},
		{"the library with 8 workers", throughTransport(8), "ppppp"},
		{"a budget without a reserve", caller{hasNoReserve: true}.run, "ppppp"},
		{"a quoted key of 64 characters", caller{key: byOperation(`"%064d"`)}.run, "ppppp"},
		{"JSON that is encoded again", caller{body: reordered}.run, "ppppp"},

		{"a short key", caller{key: byOperation("%015d")}.run, "fpppp"},
		{"a long key", caller{key: byOperation("%065d")}.run, "fpppp"},
		{"no key", caller{key: always("")}.run, "fiipp"},
		{"the customer as the key", caller{key: always("customer-00000001")}.run, "pfppp"},
		{"a key for each attempt", caller{key: byAttempt}.run, "ppfpp"},
		{"no wait after 503", caller{ignoresRetryAfter: 503}.run, "pppfp"},
		{"no wait after 409", caller{ignoresRetryAfter: 409}.run, "pppfp"},
		{"no wait after 429", caller{ignoresRetryAfter: 429}.run, "pppfp"},
		{"a budget of 100%", caller{retryCost: 1}.run, "ppppf"},
		{"a budget of 20%", caller{retryCost: 5, hasNoReserve: true}.run, "ppppf"},
		{"a body for each attempt", caller{operations: 2, body: byAttempt}.run, "pfiii"},

		{"no request", func(string) {}, "iiiii"},
		{"one operation", caller{operations: 1}.run, "piiii"},
		{"too few operations", caller{operations: 60}.run, "ppppi"},
		{"no retry", caller{neverRetries: true}.run, "ppiii"},
		{"equal bodies", caller{body: always("{}")}.run, "iiiii"},
		{"a large body", caller{operations: 2, body: lastIsLarge, neverRetries: true}.run, "iiiii"},
		{"too many requests", caller{operations: 2001, neverRetries: true}.run, "iiiii"},
	} {
		group.Go(func() { // the clients mostly wait, so -parallel must not limit them
			t.Run(c.name, func(t *testing.T) {
				judge := certify.NewServer(func(string) {})
				server := httptest.NewServer(judge)
				defer server.Config.Close() // server.Close would also close the other clients' idle connections
				c.run(server.URL)
				if report := judge.Finish(); outcomes(report) != c.want {
					t.Errorf("got %s, want %s: %+v", outcomes(report), c.want, report)
				}
			})
		})
	}
	group.Wait()
}

func TestTheExampleClientIsCertified(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("Python is not installed (apt-get install python3)")
	}
	page, err := os.ReadFile("../../../docs/reference/certify-a-client.md")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(evctltest.Path(t), "probe", "client", "--", "python3", "../../../examples/client/client.py")
	cmd.Env = append(os.Environ(), "no_proxy=127.0.0.1")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil || !strings.Contains(string(page), "```text\n"+string(out)+"```") {
		t.Errorf("want the output on the page, got %v\n%s%s", err, out, &stderr)
	}
}

func TestARunWithoutACommandEndsByItself(t *testing.T) {
	t.Parallel()
	cmd := exec.Command(evctltest.Path(t), "probe", "client", "--idle", "2s", "-f", "json")
	var stdout strings.Builder
	cmd.Stdout = &stdout
	stderr, _ := cmd.StderrPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	notes := bufio.NewReader(stderr)
	first, _ := notes.ReadString('\n')
	post(strings.TrimSpace(strings.TrimPrefix(first, "listening on")), "short", "{}")
	io.Copy(io.Discard, notes)
	err := cmd.Wait()
	var report certify.Report
	json.Unmarshal([]byte(stdout.String()), &report)
	if cmd.ProcessState.ExitCode() != 1 || outcomes(report) != "fiiii" {
		t.Errorf("want exit code 1 and one failure, got %v\n%s%s", err, first, &stdout)
	}
}
