package codefacts

// Sealed hands Facts from one public package to another without making them API.
// The zero value holds none.
type Sealed struct{ facts Facts }

// Seal wraps facts.
func Seal(facts Facts) Sealed { return Sealed{facts} }

// Open returns the facts that were sealed.
func Open(s Sealed) Facts { return s.facts }
