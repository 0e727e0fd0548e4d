package envelope

import (
	"encoding/base64"
	"mime"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A contextAttribute is an attribute that the specification defines. All are non-empty
// strings.
type contextAttribute struct {
	want  string
	valid func(string) bool // nil if every such string is
}

func contextAttributeOf(name string) (a contextAttribute, defined bool) {
	switch name {
	case "specversion":
		return contextAttribute{`"1.0"`, func(s string) bool { return s == "1.0" }}, true
	case "id", "type", "subject":
		return contextAttribute{"a non-empty string", nil}, true
	case "source":
		return contextAttribute{"a URI reference such as /orders", isURIReference}, true
	case "time":
		return contextAttribute{"an RFC 3339 time such as " + exampleTime, isRFC3339}, true
	case "datacontenttype":
		return contextAttribute{"a media type such as application/json", isMediaType}, true
	case "dataschema":
		return contextAttribute{"an absolute URI or a schema ref", isDataSchema}, true
	}
	return contextAttribute{}, false
}

// attributes checks the attributes of a CloudEvent against the specification.
func (j *fullValidator) attributes() {
	for _, name := range []string{"specversion", "id", "source", "type"} {
		if j.attribute(name) == nil {
			j.report(rules.CloudeventAttribute, j.event, "", name, "required attribute %s is missing", name)
		}
	}
	for _, m := range j.event.Members {
		isData := isDataMember(m.Name)
		switch {
		case m.Value.Kind == jsondoc.Null, isData && !j.cloud.binary:
		case isData:
			j.reportField(rules.CloudeventAttribute, m.Name, m.Value, "%s is not an attribute; in binary mode the data is the record's value", m.Name)
		case !isAttributeName(m.Name):
			j.attributeName(m)
		default:
			j.attributeValue(m.Name, m.Value)
		}
	}
}

func isAttributeName(name string) bool {
	return name != "" && only(name, "abcdefghijklmnopqrstuvwxyz0123456789")
}

// attributeName reports an illegal name. Upper case in an extension is only a warning,
// because SDKs read it and producers such as Debezium write it.
func (j *fullValidator) attributeName(m jsondoc.Member) {
	f := rules.CloudeventAttribute.At(j.position(j.doc.Key(m)), "an attribute's name is %s, want only a-z and 0-9", quote(m.Name))
	f.Path, f.Key = "/"+jsondoc.EscapePointer(m.Name), "name"
	lower := strings.ToLower(m.Name)
	if _, defined := contextAttributeOf(lower); isAttributeName(lower) && !defined && !isDataMember(lower) {
		f.Severity = evctl.Warning
		j.attributeValue(m.Name, m.Value)
	}
	j.add(f)
}

func (j *fullValidator) attributeValue(name string, value *jsondoc.Node) {
	isString := value.Kind == jsondoc.String
	a, defined := contextAttributeOf(name)
	var want string
	switch {
	case isString && strings.ContainsFunc(value.Text, isForbidden):
		want = "UTF-8 without control characters or noncharacters"
	case defined && (!isString || value.Text == "" || a.valid != nil && !a.valid(value.Text)):
		want = a.want
	case !isString && value.Kind != jsondoc.Bool && !isInt32(value):
		want = "a string, a boolean or a 32-bit integer"
	case name == j.options.CloudEvents.VersionAttribute:
		if _, ok := aggregateVersionOf(value); !ok {
			want = "the aggregate's version as an integer or a string of digits"
		}
	case name == "traceparent" && isString:
		j.traceparent(name, value)
	}
	if want != "" {
		j.reportField(rules.CloudeventAttribute, name, value, "%s is %s, want %s", name, j.showAny(value), want)
	}
}

// readData finds the data of a CloudEvent in structured mode.
func (j *fullValidator) readData() {
	e, encoded := j.cloud, j.attribute("data_base64")
	if e.data = j.attribute("data"); encoded == nil {
		return
	}
	data, err := base64.StdEncoding.Strict().DecodeString(encoded.Text)
	switch {
	case e.data != nil:
		j.reportField(rules.CloudeventAttribute, "data_base64", encoded, "the event has both data and data_base64; remove one")
	case err != nil || encoded.Kind != jsondoc.String || strings.ContainsAny(encoded.Text, "\r\n"):
		j.reportField(rules.CloudeventAttribute, "data_base64", encoded, "data_base64 is %s, want a base64 string", j.showAny(encoded))
	default:
		e.data, e.encoded, e.bytes = encoded, true, data
		return
	}
	e.broken = true
}

// showAny is show for a value of any kind.
func (j *fullValidator) showAny(value *jsondoc.Node) string {
	if value.Kind == jsondoc.String || value.Kind == jsondoc.Number {
		return j.show(value)
	}
	return article(value.Kind)
}

// aggregateVersionOf reads a version from 0 on. Headers carry only strings, and a version
// may exceed the 32 bits of an integer attribute.
func aggregateVersionOf(value *jsondoc.Node) (int64, bool) {
	n, err := strconv.ParseUint(value.Text, 10, 63)
	return int64(n), err == nil
}

func isInt32(value *jsondoc.Node) bool {
	_, err := strconv.ParseInt(value.Text, 10, 32)
	return err == nil && value.Kind == jsondoc.Number
}

func isForbidden(r rune) bool {
	return unicode.IsControl(r) || r >= 0xFDD0 && r <= 0xFDEF || r&0xFFFE == 0xFFFE
}

// isURIReference follows RFC 3986, section 4.1.
func isURIReference(s string) bool {
	if strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune("\"<>\\^`{|}", r) }) {
		return false
	}
	_, malformed := url.Parse(s)
	_, badEscape := url.PathUnescape(s)
	return malformed == nil && badEscape == nil
}

// isDataSchema accepts "#", with which Azure Event Grid names no schema.
func isDataSchema(s string) bool {
	if _, ok := dataSchemaRef(s); ok || s == "#" {
		return true
	}
	u, err := url.Parse(s)
	return err == nil && u.IsAbs() && isURIReference(s)
}

func isMediaType(s string) bool {
	name, _, err := mime.ParseMediaType(s)
	return err == nil && strings.Contains(name, "/")
}

// isRFC3339 differs from time.Parse, which rejects lower case and leap seconds, and
// accepts hours of one digit, a comma before the fraction and an offset of 24 hours.
func isRFC3339(s string) bool {
	if len(s) < len("2006-01-02T15:04:05Z") || s[13] != ':' || s[19] == ',' {
		return false
	}
	if s[17:19] == "60" {
		s = s[:17] + "59" + s[19:]
	}
	s = strings.ToUpper(s)
	_, err := time.Parse(time.RFC3339, s)
	return err == nil && (s[len(s)-1] == 'Z' || s[len(s)-5:] < "24" && s[len(s)-2:] < "60")
}
