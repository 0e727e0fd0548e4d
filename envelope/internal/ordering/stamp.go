package ordering

import "github.com/evctl/evctl/envelope/program"

// A Digest stands for a text in this process: 128 bits that nobody can foresee.
type Digest struct{ High, Low uint64 }

// DigestOf returns the digest of a list of texts.
func DigestOf(parts ...[]byte) (d Digest) {
	for _, part := range parts {
		d = d.And(program.ProcessSecret(), part)
	}
	return d
}

// And returns the digest of one more part.
func (d Digest) And(secret *program.Secret, part []byte) Digest {
	d.High, d.Low = secret.Sum128(d.High, d.Low, part)
	return d
}

// golden is 2^64 divided by the golden ratio.
const golden = 0x9e3779b97f4a7c15

// A Content stands for the value of an event. Only the caller of [History.Add] can compare two.
type Content uint64

// A Stamp is what the order of a stream is judged by.
type Stamp struct {
	Aggregate      Digest // of type and id
	Epoch, Version int64  // Epoch 0: the event has an id but no place in an aggregate
	ID             Digest // of event_id
	Content        Content
	Line           int
}

// Place identifies one version of one aggregate in one epoch. Both halves are
// scrambled one to one: what nobody can foresee of the aggregate tells its place
// from those of others, version and epoch from its own.
func (s *Stamp) Place() Digest {
	return Digest{scrambled(s.Aggregate.High ^ uint64(s.Version)), scrambled(s.Aggregate.Low ^ uint64(s.Epoch))}
}

func scrambled(x uint64) uint64 {
	x *= golden
	return (x ^ x>>32) * golden
}
