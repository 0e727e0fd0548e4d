package access

import (
	"crypto/sha256"
	"sync"
)

// maxRemembered bounds a memory. A full one starts again empty.
const maxRemembered = 4096

// A digest stands for a credential, which is not kept.
type digest = [sha256.Size]byte

// A memory holds the results of costly checks of credentials. The zero value is ready for concurrent use.
type memory[V any] struct {
	mu      sync.RWMutex
	results map[digest]V
}

func (m *memory[V]) get(key digest) (result V, ok bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	result, ok = m.results[key]
	return result, ok
}

func (m *memory[V]) put(key digest, result V) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.results == nil || len(m.results) >= maxRemembered {
		m.results = map[digest]V{}
	}
	m.results[key] = result
}
