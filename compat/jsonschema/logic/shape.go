package logic

import "github.com/evctl/evctl/internal/schema/jsonschema"

// A Shape is what is known of all strings of a format, beyond its samples.
type Shape struct {
	MinLen, MaxLen int    // code points; 0: no bound
	Like           string // a pattern, if there is one, whose strings are worth trying
}

// ShapeOf returns the zero value for a format that nothing more is known of. The
// bounds follow from RFC 3339 section 5.6, RFC 4122 section 3 and RFC 3986 section 3.
func ShapeOf(format string) Shape {
	const (
		date = `2[0-9]{3}-0[1-9]-0[1-9]`
		time = `[01][0-9]:[0-5][0-9]:[0-5][0-9](\.[0-9]+)?(Z|[+-]0[0-9]:00)`
		host = `[a-z0-9]{1,20}(\.[a-z]{1,20})*`
	)
	switch format {
	case "date":
		return Shape{10, 10, `^` + date + `$`}
	case "time":
		return Shape{9, 0, `^` + time + `$`}
	case "date-time":
		return Shape{20, 0, `^` + date + `T` + time + `$`}
	case "duration":
		return Shape{3, 0, `^P([0-9]+D|T[0-9]+[HMS])$`}
	case "uuid":
		return Shape{36, 36, `^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`}
	case "ipv4":
		return Shape{7, 15, `^(1?[1-9]?[0-9]\.){3}1?[1-9]?[0-9]$`}
	case "uri", "iri":
		return Shape{2, 0, `^[a-z][a-z0-9]*:[A-Za-z0-9/._-]*$`}
	case "email", "idn-email":
		return Shape{1, 0, `^[a-z]{1,20}@` + host + `$`}
	case "hostname", "idn-hostname", jsonschema.ASCIIHostname:
		return Shape{0, 0, `^` + host + `$`}
	}
	return Shape{}
}
