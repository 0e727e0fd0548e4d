package franz

import (
	"log/slog"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	minRefetch = 100 * time.Millisecond
	maxRefetch = 5 * time.Second

	fetchLogInterval = 30 * time.Second
)

// backOff pauses the fetching of a partition that the broker has refused. The client would ask
// again at once, and a wait in the poll loop would hold up the other partitions.
func (p *partition) backOff() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.refused {
		return
	}
	p.refused = true
	p.pauseOrResume()
	p.refetchDelay = min(max(2*p.refetchDelay, minRefetch), maxRefetch)
	time.AfterFunc(p.refetchDelay, p.endBackOff)
}

func (p *partition) endBackOff() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refused = false
	p.pauseOrResume()
}

// A fetchLog holds when each failure was last logged.
type fetchLog map[fetchFailure]time.Time

type fetchFailure struct{ topic, cause string }

// report logs each error of a topic once in fetchLogInterval.
func (l fetchLog) report(log *slog.Logger, fetched kgo.FetchTopicPartition, now time.Time) {
	maps.DeleteFunc(l, func(_ fetchFailure, logged time.Time) bool { return now.Sub(logged) >= fetchLogInterval })
	failure := fetchFailure{fetched.Topic, fetched.Err.Error()}
	if _, logged := l[failure]; logged {
		return
	}
	l[failure] = now
	log.Error("franz: fetch failed", "topic", fetched.Topic, "partition", fetched.Partition, "error", fetched.Err)
}
