//go:build peers

package archive

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/kafka"
)

func TestPeerMoto(t *testing.T) {
	w, endpoint := newWorld(t, 2), os.Getenv("EVCTL_MOTO")
	create, err := http.NewRequest(http.MethodPut, endpoint+"/events", nil)
	w.must(err)
	response, err := http.DefaultClient.Do(create)
	w.must(err)
	response.Body.Close()
	t.Setenv("AWS_ENDPOINT_URL_S3", endpoint)
	w.destination = "s3://events/a b+c"
	w.produce(w.client, 13_000)
	if o := w.run(0, "", "--file-size", "1KiB"); o.Files <= 1000 {
		t.Fatalf("%d files fit into one page of the listing", o.Files)
	}
	w.produce(w.client, 50_000) // files of several blocks
	w.run(0, "")
	w.equal()
}

// pyarrowReader prints all rows of a topic's folder, read as one data set.
const pyarrowReader = `
import base64, json, sys
import pyarrow as pa, pyarrow.dataset as ds
table = ds.dataset(sys.argv[1], format="parquet", partitioning="hive").to_table()
table.validate(full=True)
assert table.schema.field("timestamp").type == pa.timestamp("ms", "UTC"), table.schema
assert table.schema.metadata[b"evctl.archive.version"] == b"1"
table = table.append_column("millis", table["timestamp"].cast(pa.int64())).drop_columns("timestamp")
json.dump(table.to_pylist(), sys.stdout, default=lambda b: base64.b64encode(b).decode())
`

func TestPeerPyarrow(t *testing.T) {
	w := newWorld(t, 3)
	w.produce(w.client, 30_000)
	w.run(0, "", "--file-size", "600KiB")
	o := w.launch(os.Getenv("EVCTL_PYTHON"), "-c", pyarrowReader, filepath.Join(w.destination, w.topic)).end()
	var rows []struct {
		kafka.Record
		Partition, Millis int64
	}
	if err := json.Unmarshal([]byte(o.stdout), &rows); err != nil {
		t.Fatal(err, o.stderr)
	}
	got := make([][]kafka.Record, len(w.written))
	for _, r := range rows {
		if r.Time = time.UnixMilli(r.Millis); len(r.Headers) == 0 {
			r.Headers = nil
		}
		got[r.Partition] = append(got[r.Partition], r.Record)
	}
	if !reflect.DeepEqual(got, w.written) {
		t.Errorf("pyarrow's %d rows differ from the topic", len(rows))
	}
}
