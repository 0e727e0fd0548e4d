//go:build !race

package clients

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

func TestReferenceAiokafka(t *testing.T) {
	t.Parallel()
	checkKafkaProgram(t, drivers.PythonWith(t, evctl, "aiokafka"), "main.py", referenceProgram(t, "python.md", "aiokafka"))
}

func TestReferenceBatches(t *testing.T) {
	t.Parallel()
	checkKafkaProgram(t, drivers.PythonWith(t, evctl, "confluent_kafka"), "main.py", referenceProgram(t, "python.md", "Batches"))
}

func TestReferenceNestJS(t *testing.T) {
	t.Parallel()
	checkKafkaProgram(t, drivers.NodeWith(t, evctl, "@nestjs", "rxjs"), "main.mjs", referenceProgram(t, "node.md", "NestJS"))
}

func TestReferenceSNS(t *testing.T) {
	t.Parallel()
	published := make(chan string, 2)
	sns := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		published <- r.FormValue("Message")
		io.WriteString(w, "<PublishResponse><PublishResult><MessageId>1</MessageId></PublishResult></PublishResponse>")
	}))
	defer sns.Close()
	python := drivers.PythonWith(t, evctl, "boto3")
	python.Env = append(python.Env, "AWS_ENDPOINT_URL_SNS="+sns.URL, "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false", "no_proxy=*",
		"AWS_EC2_METADATA_DISABLED=true", "AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=test", "AWS_SESSION_TOKEN=test",
		"AWS_DEFAULT_REGION=eu-west-1", "ORDERS_TOPIC_ARN=arn:aws:sns:eu-west-1:000000000000:orders")
	runInvalidThenValid(t, python, "main.py", referenceProgram(t, "python.md", "Amazon SNS"))
	if len(published) != 1 {
		t.Fatalf("got %d messages, want 1", len(published))
	}
	checkOrder(t, <-published)
}

// referenceProgram returns the first code block below a heading of a reference page.
func referenceProgram(t *testing.T, page, heading string) string {
	text, err := os.ReadFile("../../../docs/reference/" + page)
	must(t, err)
	block := regexp.MustCompile("(?s)\n## " + heading + "\n.*?```\\w+\n(.*?)```").FindSubmatch(text)
	if block == nil {
		t.Fatalf("%s has no program for %s", page, heading)
	}
	return string(block[1])
}

func checkKafkaProgram(t *testing.T, interpreter drivers.Driver, file, program string) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	must(t, err)
	defer cluster.Close()
	broker := cluster.ListenAddrs()[0]
	runInvalidThenValid(t, interpreter, file, strings.ReplaceAll(program, "localhost:9092", broker))

	consumer, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics("orders"))
	must(t, err)
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	fetches := consumer.PollFetches(ctx)
	must(t, fetches.Err())
	checkOrder(t, string(fetches.Records()[0].Value))
}

// runInvalidThenValid runs a program with a negative amount, which must be refused, and then as it is.
func runInvalidThenValid(t *testing.T, interpreter drivers.Driver, file, program string) {
	output(t, exec.Command(evctl, "-C", folder(t, shop), "bundle", "-o", filepath.Join(interpreter.Dir, "contracts.zip")))
	path := filepath.Join(interpreter.Dir, file)
	must(t, os.WriteFile(path, []byte(strings.ReplaceAll(program, "4599", "-1")), 0o644))
	if out, err := interpreter.Command(file).CombinedOutput(); err == nil || !strings.Contains(string(out), "InvalidRecordError") {
		t.Fatalf("the invalid order was not refused: %v\n%s", err, out)
	}
	must(t, os.WriteFile(path, []byte(program), 0o644))
	output(t, interpreter.Command(file))
}

func checkOrder(t *testing.T, sent string) {
	t.Helper()
	const want = `{"order_id":"o_1","amount_minor":4599,"currency":"EUR"}`
	if strings.ReplaceAll(sent, " ", "") != want {
		t.Errorf("the first record is %s, want %s", sent, want)
	}
}
