package inbox_test

import (
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// The statements that undo the later migrations.
const (
	without0003 = `DROP TABLE inbox_discards; ALTER TABLE inbox_dead_letters DROP origin_topic, DROP origin_partition, DROP origin_offset, DROP corrected_by;
		ALTER TABLE inbox_positions DROP stub;`
	without0002 = `DROP TABLE inbox_retries, inbox_positions; ALTER TABLE inbox_dead_letters DROP wanted;`
)

func TestOrigin(t *testing.T) {
	server := pgtest.New(t)
	for i, undo := range []string{"", without0002, without0003, without0003 + without0002} {
		f := newFixture(t, &server.Cluster, i%2 == 0, "road")
		f.exec(undo + `SELECT`)
		c := f.connect(inbox.Options{})
		records := [][]byte{event("a1!permanent"), event("a2"), event("b2"), nil, event("a2")}
		at := func(n int) inbox.Origin { return inbox.Origin{Topic: "orders", Partition: 3, Offset: int64(n) << 33} }
		for n, value := range records {
			f.must(c.Handle(inbox.WithOrigin(t.Context(), at(n)), value))
		}
		f.deliver(c, "a3")
		f.want(c, "", "a1:dead a2:parked b2:gap 0:malformed a3:parked")
		for n, d := range f.letters(c) {
			want := at(n)
			if n == 4 || i > 1 {
				want = inbox.Origin{}
			}
			if d.Origin != want {
				t.Errorf("after %q, dead letter %d has the origin %v, want %v", undo, n, d.Origin, want)
			}
		}
	}
}
