package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// shortLockKey is an advisory lock whose key is a 32-bit hash.
var shortLockKey = evctl.Rule{
	ID:       "lint/short-lock-key",
	Severity: evctl.Warning,
	Doc: `The key of a PostgreSQL advisory lock is a 32-bit hash, such as ` + "`hashtext`" + `, CRC-32 or FNV-32.

Among 77,000 ids, two have the same 32-bit hash with a probability of one half. Unrelated operations then wait for each
other or deadlock, and ` + "`pg_try_advisory_lock`" + ` fails for an id that nobody has locked.

Use ` + "`hashtextextended(id, 0)`" + `, a 64-bit hash in Go, or a ` + "`bigint`" + ` id. The hash of a constant names a single lock and is
not reported. A key that lint cannot follow, such as one from a channel, is undecided.`,
}

const (
	// advisoryLock captures the arguments of a lock function, to three levels of parentheses.
	advisoryLock   = `pg_(?:try_)?advisory_(?:xact_)?lock(?:_shared)?\s*\(((?:[^()]|\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\))*)\)`
	shortHash      = `\b(?:hashtext|hashint[248]|uuid_hash|crc32c?)\s*\(\s*('[^'\x00]*'\s*\))?|bit\s*\(32\)`
	sqlPlaceholder = `\$\d+|\?`
)

func checkShortLockKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	x := provenance.New(p)
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			short, lost := locksByShortKey(x, s)
			if !short && lost {
				p.Answers = append(p.Answers, link.Answer{Question: lockQuestion, Position: s.Pos, Subject: f.Subject(),
					Reason: f.Name + " takes an advisory lock whose key could not be followed, and may be a 32-bit hash",
					Remedy: "compute the key where the lock is taken, or pass it as an argument"})
			}
			if !short {
				continue
			}
			finding := shortLockKey.At(s.Pos, "%s takes an advisory lock with a 32-bit hash as its key, so unrelated ids share a lock", f.Name)
			finding.Subject = f.Subject()
			finding.Remedy = "use hashtextextended(id, 0), a 64-bit hash or a bigint id"
			report(finding, link.High)
		}
	}
}

// lockQuestion asks whether the key of an advisory lock has 64 bits.
const lockQuestion link.Question = "lock"

// locksByShortKey also reports whether a key could not be followed.
func locksByShortKey(x *provenance.Index, s *link.Site) (short, lost bool) {
	statement, ok := provenance.StatementOf(s, "advisory")
	if !ok {
		return false, false
	}
	for _, lock := range x.Pattern(advisoryLock).FindAllStringSubmatchIndex(statement.Text, -1) {
		key := statement.Text[lock[2]:lock[3]]
		placeholders := x.Pattern(sqlPlaceholder).FindAllStringIndex(key, -1)
		variable := len(placeholders) == 0 // a column
		for _, at := range placeholders {
			arg := x.Argument(s, statement.Argument(lock[2]+at[0]))
			hashed, followed := x.Hash32(arg)
			if hashed {
				return true, false
			}
			lost = lost || !followed
			variable = variable || x.Constant(arg) == ""
		}
		for _, hash := range x.Pattern(shortHash).FindAllStringSubmatch(key, -1) {
			if variable && hash[1] == "" {
				return true, false
			}
		}
	}
	return false, lost
}
