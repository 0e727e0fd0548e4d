package envelope

// A recordKey is the key of a Kafka record. A nil *recordKey stands for an input that has no
// place for a key.
type recordKey struct {
	value []byte
	wrong bool // the record is an event, and the key does not spell its aggregate id
}

// compare notes whether the key spells the aggregate id.
func (k *recordKey) compare(id []byte) { k.wrong = string(k.value) != string(id) }
