package access

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/internal/server/users"
)

// Limits of failed logins.
const (
	failureBurst    = 10 // different wrong passwords for one address and user
	failureInterval = time.Second
	maxSlotWait     = 5 * time.Second
)

// A password is verified against its slow hash once. After that a fast digest in memory stands for it.
type password struct {
	hash     string
	verified atomic.Pointer[digest]
	wrong    memory[bool] // a repeated wrong password is no new guess
	turn     slot         // of the addresses that are over the limit of failures
}

// A slot lets requests through one at a time, in the order of their arrival.
type slot chan struct{}

func (s slot) acquire(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, maxSlotWait)
	defer cancel()
	select {
	case s <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (s slot) release() { <-s }

// checkPassword slows guessing down without refusing the right password: over the limit of failures,
// attempts take turns, and a wrong one delays the next. A positive wait asks the client to retry.
func (g *Guard) checkPassword(ctx context.Context, p *password, secret string, from login, now time.Time) (ok bool, wait time.Duration) {
	sum := sha256.Sum256([]byte(p.hash + secret))
	if wrong, _ := p.wrong.get(sum); wrong {
		return false, 0
	}
	if wait = g.failures.wait(from, now); wait > 0 {
		if !p.turn.acquire(ctx) {
			return false, maxSlotWait
		}
		defer func() {
			if ok {
				p.turn.release()
			} else {
				time.AfterFunc(failureInterval, p.turn.release)
			}
		}()
	}
	ok, checked := g.verify(ctx, p, secret, sum, func() {
		p.wrong.put(sum, true)
		g.failures.take(from, now)
	})
	if !checked {
		return false, maxSlotWait
	} else if ok {
		return true, 0
	}
	return false, wait
}

// verify computes one slow hash at a time, and pauses as long again after a wrong password.
// So failed logins take at most half of one processor. It calls guessed for a new wrong password.
func (g *Guard) verify(ctx context.Context, p *password, secret string, sum digest, guessed func()) (ok, checked bool) {
	var pause time.Duration
	if p.verified.Load() == nil {
		if !g.hashing.acquire(ctx) {
			return false, false
		}
		defer func() { time.AfterFunc(pause, g.hashing.release) }()
	}
	if wrong, _ := p.wrong.get(sum); wrong { // another request found out while this one waited
		return false, true
	}
	if right := p.verified.Load(); right != nil {
		ok = subtle.ConstantTimeCompare(right[:], sum[:]) == 1
	} else if start := time.Now(); users.VerifyPassword(p.hash, secret) {
		ok = true
		p.verified.Store(&sum)
	} else {
		pause = time.Since(start)
	}
	if !ok {
		guessed()
	}
	return ok, true
}
