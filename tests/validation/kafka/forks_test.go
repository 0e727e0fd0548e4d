package kafka

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	command "github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
)

// region returns the address of a topic in which aggregate a has so many versions, in partition a.
// Retention has taken the first records of each partition. The broker then gets the further requests.
func region(t *testing.T, versions [partitions]int, taken [partitions]int64, more ...kmsg.Request) string {
	broker := broker(t).ListenAddrs()[0]
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	deletion := kmsg.DeleteRecordsRequestTopic{Topic: "parcels"}
	for a, n := range versions {
		for version := 1; version <= n; version++ {
			record := &kgo.Record{Topic: "parcels", Partition: int32(a), Value: []byte(event(a, version)), Timestamp: hour(version)}
			if err := client.ProduceSync(t.Context(), record).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		deletion.Partitions = append(deletion.Partitions, kmsg.DeleteRecordsRequestTopicPartition{Partition: int32(a), Offset: taken[a]})
	}
	for _, request := range append([]kmsg.Request{&kmsg.DeleteRecordsRequest{Topics: []kmsg.DeleteRecordsRequestTopic{deletion}}}, more...) {
		if _, err := client.Request(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
	return "kafka://" + broker + "/parcels"
}

func TestLostTailOfATopic(t *testing.T) {
	old := region(t, [partitions]int{4, 4, 2, 1}, [partitions]int64{})
	for _, c := range []struct {
		name     string
		versions [partitions]int
		taken    [partitions]int64
		want     string
	}{
		{"equal", [...]int{4, 4, 2, 1}, [...]int64{0, 0, 0, 0}, "lost [], undecided []"},
		{"behind", [...]int{4, 3, 2, 0}, [...]int64{0, 0, 0, 0}, "lost [a1@4 a3@1], undecided []"},
		{"retention", [...]int{4, 4, 2, 1}, [...]int64{3, 1, 0, 0}, "lost [], undecided []"},
		{"retention and a tail", [...]int{4, 3, 2, 1}, [...]int64{3, 1, 0, 0}, "lost [a1@4], undecided []"},
		{"retention has emptied a partition", [...]int{4, 4, 2, 1}, [...]int64{0, 0, 2, 0}, "lost [], undecided [a2@1 a2@2]"},
	} {
		if got := lostTail(t, old, region(t, c.versions, c.taken)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func lostTail(t *testing.T, from, to string) string {
	t.Helper()
	out, err := (&command.Request{ForkOf: from, Args: []string{to}}).Run(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	var lost, undecided []string
	for _, e := range out.Lost.Events {
		lost = append(lost, fmt.Sprint(e.AggregateID, "@", e.AggregateVersion))
	}
	for _, e := range out.Lost.Undecided {
		undecided = append(undecided, fmt.Sprint(e.AggregateID, "@", e.AggregateVersion))
	}
	if (out.Summary.Error > 0) != (len(lost)+len(undecided) > 0) {
		t.Errorf("%d errors for lost %v, undecided %v", out.Summary.Error, lost, undecided)
	}
	return fmt.Sprintf("lost %v, undecided %v", lost, undecided)
}

// A tombstone removes a whole aggregate, and then expires itself.
func TestLostTailOfACompactedTopic(t *testing.T) {
	var none [partitions]int64
	compacted := region(t, [...]int{1, 0, 0, 0}, none, &kmsg.AlterConfigsRequest{Resources: []kmsg.AlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "parcels", Configs: []kmsg.AlterConfigsRequestResourceConfig{{Name: "cleanup.policy", Value: new("compact")}},
	}}})
	if got, want := lostTail(t, region(t, [...]int{2, 1, 0, 0}, none), compacted), "lost [a0@2], undecided [a1@1]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLostTailBetweenAnOutboxAndATopic(t *testing.T) {
	conn, err := pgx.Connect(t.Context(), pgtest.Shared(t).Database(t))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	migrations, _ := pavedroad.MigrationsIn("")
	_, err = conn.Exec(t.Context(), migrations)
	for version := 1; version <= 3 && err == nil; version++ {
		_, err = conn.Exec(t.Context(), `INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, type, payload, created_at)
			VALUES (($1::text::json->>'event_id')::uuid, 'parcels', 'parcel', 'a0', $2, 'parcel.shipped', $1, $3)`, event(0, version), version, hour(version))
	}
	if err != nil {
		t.Fatal(err)
	}
	outbox := conn.Config().ConnString()
	for _, c := range []struct{ name, old, new, want string }{
		{"the topic is behind", outbox, region(t, [partitions]int{2}, [partitions]int64{}), "lost [a0@3], undecided []"},
		{"retention", outbox, region(t, [partitions]int{3}, [partitions]int64{2}), "lost [], undecided []"},
		{"the outbox is behind", region(t, [partitions]int{4, 1}, [partitions]int64{}), outbox, "lost [a0@4 a1@1], undecided []"},
	} {
		if got := lostTail(t, c.old, c.new); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
