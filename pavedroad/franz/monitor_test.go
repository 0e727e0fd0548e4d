package franz

import (
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestOnlyASlowDeliveryIsLogged(t *testing.T) {
	var logged strings.Builder
	m := &member{log: slog.New(slog.NewTextHandler(&logged, nil)), partitions: map[topicPartition]*partition{}}
	for number, d := range []*delivery{nil, {7, time.Now()}, {8, time.Now().Add(-slowDelivery)}} {
		p := &partition{topicPartition: topicPartition{"orders", int32(number)}}
		p.delivery.Store(d)
		m.partitions[p.topicPartition] = p
	}
	m.logSlowDeliveries()
	if got := logged.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "topic=orders partition=2 offset=8") {
		t.Errorf("got %s", got)
	}
}
