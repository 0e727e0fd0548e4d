package validate

import "testing"

func TestRestorePartitions(t *testing.T) {
	const file = "day=1/event_type=a%2Eb/schema_version=02/producer=x/origin_region=__HIVE_DEFAULT_PARTITION__/part"
	for table, want := range map[bool]string{
		true:  `{"producer":"p","event_type":"a.b","schema_version":2}`,
		false: `{"day":1,"producer":"p","event_type":"a.b","schema_version":2}`,
	} {
		if got, err := restorePartitions(file, table)([]byte(`{"day":1,"producer":"p"}`)); err != nil || string(got) != want {
			t.Errorf("table %v: got %s, %v, want %s", table, got, err, want)
		}
	}
}
