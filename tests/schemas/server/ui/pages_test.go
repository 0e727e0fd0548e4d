package ui

import (
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// form returns the encoding of pairs of names and values.
func form(pairs ...string) string {
	values := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		values.Set(pairs[i], pairs[i+1])
	}
	return values.Encode()
}

// page gets a page, or posts a form to it, and also returns its text without the markup.
func (r registry) page(user, path, form string) (status int, markup, text string) {
	method := "GET"
	if form != "" {
		method = "POST"
	}
	status, markup = r.send(user, method, "/ui/"+path, "application/x-www-form-urlencoded", form)
	text = regexp.MustCompile(`</?(bdi|a|mark|code)\b[^>]*>`).ReplaceAllString(markup, "")
	text = regexp.MustCompile(`<[^>]*>`).ReplaceAllString(text, " ")
	return status, markup, html.UnescapeString(strings.Join(strings.Fields(text), " "))
}

func enveloped(eventType, payload string) string {
	return `{"event_id":"0192a6f4-7c1e-7b3a-9d42-5e8f1a2b3c4d","event_type":"` + eventType + `","schema_version":1,"aggregate_type":"order","aggregate_id":"o_1",
"aggregate_version":2,"occurred_at":"2026-09-27T12:01:07.412Z","producer":"orders","correlation_id":"req_1",
"payload":` + payload + `}`
}

func schema(subject, schemaType, text string, more ...string) string {
	return form(append(more, "subject", subject, "type", schemaType, "schema", text)...)
}

func TestPages(t *testing.T) {
	r := start(t)
	if _, _, text := r.page("admin", "", ""); !strings.Contains(text, "evctl registry push") {
		t.Errorf("an empty registry does not say how to fill it: %s", text)
	}
	r.fill()
	const everything = "/schemas?deleted=true&subjectPrefix=:*:"
	before := r.api("GET", everything, "")
	for _, c := range []struct {
		user, path, form string
		status           int
		want             string // parts of the text in their order, separated by " … "
	}{
		{"", "", "", 401, "Unauthorized"},
		{"admin", "", "", 200, "1 to 50 of 77 subjects … order.paid JSON Schema 2 2 2 … Next page"},
		{"admin", "?page=99", "", 200, "51 to 77 of 77 … Previous page"},
		{"admin", "?q=PAID+order", "", 200, "1 subject, filtered from 77"},
		{"admin", "?q=legacy", "", 200, "No subject’s name contains “legacy”"},
		{"admin", "?q=legacy&deleted=true", "", 200, "order.legacy deleted"},
		{"admin", "?q=+5", "", 200, "With this id 1 version … payroll, version 1 Avro 5 With this name … sensor.05-value"},
		{"admin", "?q=AMOUNT", "", 200, "With this field 1 version … order.paid, version 2 amount JSON Schema 2"},
		{"admin", "?q=weight", "", 200, "With this field … parcel, version 2 weight Protobuf"},
		{"admin", "?q=payroll_s", "", 200, "With this field … payroll, version 1 payroll_sum"},
		{"admin", "?q=age", "", 200, "With this field … user, version 2 age … user.added, version 1 age"},
		{"admin", "version?subject=order.paid", "", 200, `Field Type Description order_id string required amount integer required method "card" | "wallet" | "invoice"`},
		{"admin", "version?subject=user", "", 200, "User Field Type Description age int email string"},
		{"admin", "version?subject=parcel", "", 200, "Parcel Field Type Description weight string number 1"},
		{"team", "?q=5", "", 200, "no schema has such a field or id"},
		{"team", "?q=roll_sum", "", 200, "no schema has such a field or id"},
		{"team", "version?subject=order.bonus", "", 200, "Bonus Field Type Description pay Pay"},
		{"admin", "?q=%zz", "", 400, "The form cannot be read"},

		{"admin", "version?subject=order.paid", "", 200, `order.paid version 2 latest … Id 2 GUID … FULL_TRANSITIVE Mode READWRITE Deleted No … "minimum": 1`},
		{"admin", "version?subject=order.legacy", "", 200, "version 1 deleted … Deleted Yes"},
		{"admin", "version?subject=order.refunded", "", 200, "References money, version 1 as money.json"},
		{"admin", "version?subject=money", "", 200, "Referenced by order.refunded, version 1 payroll.run, version 1"},
		{"admin", "version?subject=order.alias", "", 200, "payroll version 1"},
		{"admin", "version?subject=user&version=3", "", 404, "no version 3. Its latest is 2"},
		{"admin", "version?subject=user&version=x", "", 422, "is not a version"},

		{"admin", "compare?subject=order.paid", "", 200, `BACKWARD: incompatible … FORWARD: incompatible … 3 changes … breaks BACKWARD … Witness … "amount":0 … breaks FORWARD … Witness … "invoice" … coupon … compatible … Text … "minimum": 0 … "minimum": 1`},
		{"admin", "compare?subject=user", "", 200, "BACKWARD: incompatible … FORWARD: compatible … 1 change … email … breaks BACKWARD … Witness … Bytes"},
		{"admin", "compare?subject=user&old=2&new=1", "", 200, "BACKWARD: compatible … FORWARD: incompatible"},
		{"admin", "compare?subject=parcel", "", 200, "1 change … breaks BACKWARD and FORWARD … Bytes … int32 weight … string weight"},
		{"admin", "compare?subject=user.added", "", 200, "format changed from avro to json … Other findings … under a new subject Text"},
		{"admin", "compare?subject=money", "", 200, "Both sides are version 1 … The texts are the same"},

		{"admin", "check?subject=order.refunded", "", 200, `"$ref": "money.json" … "subject":"money"`},
		{"admin", "check", schema("user", "AVRO", userV1), 200, "Already registered This is user, version 1, with id 3"},
		{"admin", "check", schema("new", "AVRO", userV1), 200, "Would be accepted The subject has no live version"},
		{"admin", "check", schema("sensor.00-value", "AVRO", strings.Replace(userV2, `"string"`, `"string","default":""`, 1)), 200, "Would be accepted … FULL_TRANSITIVE"},
		{"admin", "check", schema("sensor.00-value", "AVRO", userV2), 200, "Would be refused … BACKWARD … email … against version 1 Witness"},
		{"admin", "check", schema("frozen", "AVRO", strings.Replace(userV1, "{", `{"doc":"new",`, 1)), 200, "Would be refused … read-only"},
		{"admin", "check", schema("new", "JSON", "{\r\n\"type\": }"), 200, "Would be refused Invalid schema … 2:9"},
		{"admin", "check", schema("new", "JSON", `{"$ref":"m"}`, "references", `[{"name":"m","subject":"money","version":1}]`), 200, "Would be accepted"},
		{"admin", "check", schema("new", "AVRO", `["null","Old"]`, "references", `[{"name":"Old","subject":"order.legacy","version":1}]`), 200, "Would be refused … order.legacy"},
		{"admin", "check", schema("__EMPTY", "AVRO", userV1), 200, "Would be refused … __EMPTY"},
		{"admin", "check", schema("new", "JSON", "{}", "references", "money"), 422, "must be a JSON array"},
		{"admin", "check", schema("new", "JSON", strings.Repeat("[", 100_000)), 200, "Would be refused"},
		{"admin", "check", schema("new", "JSON", strings.Repeat("x", 8<<20)), 413, "limit of 8388608 bytes"},

		{"admin", "event", form("subject", "order.paid", "version", "1", "event", `{"order_id":"o","amount":0}`), 200, "Valid The schema is order.paid, version 1"},
		{"admin", "event", form("subject", "order.paid", "event", "{\"order_id\":\"o\",\r\n  \"amount\":0}"), 200, "Invalid The schema is order.paid, version 2 … Line 2, column 12 … /amount"},
		{"admin", "event", form("subject", "order.paid", "event", "{\n nope"), 200, "Invalid … Line 2, column"},
		{"admin", "event", form("event", `{"order_id":"o","amount":0}`), 200, "A payload without an envelope needs a subject"},
		{"admin", "event", form("event", enveloped("order.paid", `{"order_id":"o","amount":0}`)), 200, "Valid The schema is order.paid, version 1"},
		{"admin", "event", form("event", enveloped("order.paid", `{"order_id":7,"amount":0}`)), 200, "Invalid … Line 3, column 23 … /payload/order_id"},
		{"admin", "event", form("event", enveloped("user.added", `"VA=="`)), 200, "Valid The schema is user.added, version 1"},
		{"admin", "event", form("subject", "user", "version", "1", "encoding", "hex", "event", "00"), 200, "Valid"},
		{"admin", "event", form("subject", "user", "encoding", "base64", "event", "VA=="), 200, "Invalid … email"},
		{"admin", "event", form("subject", "parcel", "encoding", "hex", "event", "0a 01 41"), 200, "Valid"},
		{"admin", "event", form("encoding", "hex", "framed", "true", "event", "00 00000003 54"), 200, "Valid The schema is"},
		{"admin", "event", form("subject", "user", "event", `{"age":1}`), 200, "Not checked … validate the serialized records"},
		{"admin", "event", form("subject", "order.paid", "event", strings.Repeat("1", 900_001)), 200, "Invalid … limit of 900000"},
		{"admin", "event", form("subject", "user", "encoding", "hex", "event", "xyz"), 422, "is not hex"},

		{"team", "?deleted=true", "", 200, "Signed in as team … 5 subjects"},
		{"team", "version?subject=money", "", 200, "Referenced by order.refunded, version 1"},
		{"team", "version?subject=order.bonus", "", 200, "1 version that you may not read"},
		{"team", "version?subject=order.alias", "", 404, "no subject “order.alias” that you may read"},
		{"team", "compare?subject=order.bonus", "", 403, "a referenced subject that you may not read"},
		{"team", "check?subject=order.bonus", "", 200, `"Bonus"`},
		{"team", "check", schema("order.bonus", "AVRO", userV1), 403, "a referenced subject that you may not read"},
		{"team", "check", schema("new", "AVRO", `["User"]`, "references", `[{"name":"User","subject":"user","version":1}]`), 403, "you may not read"},
		{"team", "check", schema("order.alias", "AVRO", userV1), 404, "no subject"},
		{"team", "event", form("subject", "order.bonus", "encoding", "hex", "event", "ff"), 403, "you may not read"},
		{"team", "event", form("encoding", "hex", "framed", "true", "event", "00 00000005 54"), 200, "not compared with a schema"},
	} {
		status, markup, text := r.page(c.user, c.path, c.form)
		rest, found := text, true
		for part := range strings.SplitSeq(c.want, " … ") {
			if _, rest, found = strings.Cut(rest, part); !found {
				break
			}
		}
		if status != c.status || !found || c.user == "team" && strings.Contains(markup, secret) {
			t.Errorf("%s %s %.100s:\ngot  %d %.2000s\nwant %d %s", c.user, c.path, c.form, status, text, c.status, c.want)
		}
	}

	if _, _, text := r.page("admin", "compare?subject=user.added", ""); strings.Count(text, "compat/format-changed") != 1 {
		t.Errorf("want a finding without a direction once: %s", text)
	}

	// An unreadable subject and an absent one get the same answer.
	for _, c := range [][2]string{
		{"version?subject=NAME"}, {"compare?subject=NAME"}, {"check?subject=NAME"}, {"event?subject=NAME"}, {"?q=NAME"},
		{"check", schema("NAME", "AVRO", userV1)}, {"event", form("event", enveloped("NAME", `"VA=="`))},
	} {
		answer := func(name string) (int, string) {
			status, markup, _ := r.page("team", strings.ReplaceAll(c[0], "NAME", name), strings.ReplaceAll(c[1], "NAME", name))
			return status, strings.ReplaceAll(markup, name, "NAME")
		}
		status, unreadable := answer(secret + ".run")
		if wantStatus, absent := answer("missing.run"); status != wantStatus || unreadable != absent {
			t.Errorf("%s: got %d %s\nwant %d %s", c, status, unreadable, wantStatus, absent)
		}
	}
	if after := r.api("GET", everything, ""); after != before {
		t.Error("the pages changed the registry")
	}
}
