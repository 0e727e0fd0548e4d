package probe

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// curl returns one POSIX shell line that sends the requests again.
func (r *redactor) curl(exchanges []*exchange) string {
	var line strings.Builder
	for i, e := range exchanges {
		line.WriteString(r.command(e))
		switch {
		case e.concurrent:
			line.WriteString(" & ")
		case i > 0 && exchanges[i-1].concurrent:
			line.WriteString("; wait; ")
		default:
			line.WriteString("; ")
		}
	}
	return strings.TrimRight(line.String(), "; &")
}

func (r *redactor) command(e *exchange) string {
	m := e.request
	command := "curl -sSig --noproxy '*' -X " + shellQuote(m.method) + " " + r.word(m.url.String(), shellQuote)
	if errors.Is(e.err, errAbandoned) {
		command += " --max-time 0.01"
	}
	for _, line := range m.header {
		if name, empty := strings.CutSuffix(line, ": "); empty {
			line = name + ";" // curl's spelling of an empty header
		}
		command += " -H " + r.word(line, shellQuote)
	}
	switch {
	case m.body == "":
		return command
	case utf8.ValidString(m.body) && !strings.ContainsFunc(m.body, unicode.IsControl):
		return command + " --data-raw " + r.word(m.body, shellQuote)
	}
	return "printf %b " + r.word(m.body, printfQuote) + " | " + command + " --data-binary @-"
}

// word quotes text as one shell word in which each secret is read from its variable.
func (r *redactor) word(text string, quote func(string) string) string {
	plain := func(s string) string { return quote(r.member.ReplaceAllString(s, "${1}${2}"+redacted)) }
	return r.rewrite(text, plain, func(s secret) string {
		if s.env == "" || s.env[0] <= '9' || strings.Trim(strings.ToUpper(s.env), "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") != "" {
			return redacted
		}
		return `"$` + s.env + `"`
	})
}

func shellQuote(s string) string {
	if s == "" {
		return ""
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// printfQuote writes every byte outside printable ASCII as an escape of printf's %b.
func printfQuote(s string) string {
	var out strings.Builder
	for _, b := range []byte(s) {
		switch {
		case b == '\n':
			out.WriteString(`\n`)
		case b < ' ' || b > '~' || b == '\\':
			fmt.Fprintf(&out, `\0%03o`, b)
		default:
			out.WriteByte(b)
		}
	}
	return shellQuote(out.String())
}
