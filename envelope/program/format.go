package program

import (
	"math"
	"sync"
)

// A format is asserted. Its usual spellings are accepted by an automaton, without
// allocating; check judges all others.
type format struct {
	usual func() *pattern // made for the first string
	most  int             // bytes of a usual one; below 0 if there are none
	check func(string) bool
}

func (k *compiler) format(name string, check func(string) bool) format {
	expression, most := usualSpellings(name)
	if k.spellings[name] == nil {
		k.spellings[name] = sync.OnceValue(func() *pattern { return newPattern("^(?:" + expression + ")$") })
	}
	return format{k.spellings[name], most, check}
}

func (f *format) holds(said []byte) bool {
	return len(said) <= f.most && f.usual().match(said) || f.check(string(said))
}

// usualSpellings returns an expression that matches nothing but valid strings of
// the format, up to a length. It leaves out leap days and leap seconds.
func usualSpellings(name string) (expression string, most int) {
	const (
		hex   = `[0-9A-Fa-f]`
		date  = `\d{4}-(?:02-(?:0[1-9]|1\d|2[0-8])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01]))`
		clock = `(?:[01]\d|2[0-3]):[0-5]\d`
		time  = clock + `:[0-5]\d(?:\.\d+)?(?:Z|[+-]` + clock + `)`
		span  = `T(?:\d+H(?:\d+M(?:\d+S)?)?|\d+M(?:\d+S)?|\d+S)`
		octet = `(?:\d|[1-9]\d|1\d\d|2[0-4]\d|25[0-5])`
		host  = `[A-Za-z0-9]+(?:[.-][A-Za-z0-9]+)*`
		path  = `(?:[\w.~!$&'()*+,;=:@/?-]|%` + hex + hex + `)*`
		label = 63 // bytes, RFC 1034 section 3.1
	)
	switch name {
	case "uuid":
		return hex + `{8}(?:-` + hex + `{4}){3}-` + hex + `{12}`, math.MaxInt
	case "date":
		return date, math.MaxInt
	case "time":
		return time, math.MaxInt
	case "date-time":
		return date + "T" + time, math.MaxInt
	case "duration":
		return `P(?:\d+[YMW]|\d+D(?:` + span + `)?|` + span + `)`, math.MaxInt
	case "ipv4":
		return octet + `(?:\.` + octet + `){3}`, math.MaxInt
	case "hostname":
		return host, label
	case "email":
		return `[\w+-]+(?:\.[\w+-]+)*@` + host, label
	case "uri", "uri-reference":
		return `[a-z]+://` + host + `(?::\d+)?(?:[/?]` + path + `)?(?:#` + path + `)?`, math.MaxInt
	}
	return "", -1
}
