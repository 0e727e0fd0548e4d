package serve_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/serve"
)

// echo accepts the value "ok", and refuses any other record with a description of it.
func echo(topic string, headers []envelope.Header, value []byte) error {
	if string(value) == "ok" {
		return nil
	}
	hex := func(b []byte) string {
		if b == nil {
			return "nil"
		}
		return fmt.Sprintf("<%x>", b)
	}
	text := "topic=" + topic
	for _, h := range headers {
		text += " " + h.Key + "=" + hex(h.Value)
	}
	return errors.New(text + " " + hex(value))
}

func echoServer(t *testing.T, o serve.Options) (net.Addr, context.CancelFunc) {
	return startedWith(t, "127.0.0.1:0", echo, o)
}

func request(target, body string, headers ...string) string {
	headers = append(headers, "Host: evctl", fmt.Sprint("Content-Length: ", len(body)))
	return target + " HTTP/1.1\r\n" + strings.Join(headers, "\r\n") + "\r\n\r\n" + body
}

// response returns the status and the body of the next response.
func response(r *bufio.Reader) string {
	got, err := http.ReadResponse(r, nil)
	if err != nil {
		return err.Error()
	}
	body, err := io.ReadAll(got.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %s", got.StatusCode, body)
}

func TestHTTP(t *testing.T) {
	metrics := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "up 1") })
	at, _ := echoServer(t, serve.Options{Metrics: metrics})
	const one, many, ok = "POST /v1/validate", "POST /v1/validate/batch", `{"value":"b2s="}`
	batch := func(records string) string { return request(many, `{"records":[`+records+`]}`) }
	for _, test := range []struct{ request, status, want string }{
		{request(one, "ok"), "200", `{"valid":true}`},
		{request(one, ""), "422", `{"valid":false,"error":"topic= <>"}`},
		{request("GET /healthz", ""), "200", `{"health":"ok","events":2,"invalid":1,`},
		{request("GET /metrics", ""), "200", "up 1"},
		{request(one, "health"), "422", `"valid":false`},
		{request(one+"?topic=t&header.Id=%00%FF&header.Id=a", "\x00\n"), "422", "topic=t Id=<00ff> Id=<61> <000a>"},
		{request(one+"?topik=t", "ok"), "400", `unknown query parameter \"topik\"`},
		{request(one+"?topic=a&topic=b", "ok"), "400", "duplicate"},
		{request(one+"?header.a=b;c", "ok"), "400", "percent-encode"},
		{request(one, "ok", "Content-Encoding: gzip"), "415", "uncompressed"},
		{request(one, "ok", "Origin: null"), "403", "web pages"},
		{request(one, strings.Repeat("x", 8<<20+1)), "413", "limit of 8388608 bytes"},
		{request("GET /v1/validate", ""), "405", ""},
		{request("POST /validate", "ok"), "404", ""},

		{batch(""), "200", `{"valid":true,"verdicts":[]}`},
		{request(many, "\ufeff{\"records\":\r\n["+ok+"]}\r\n"), "200", `{"valid":true,"verdicts":[{"valid":true}]}`},
		{batch(`{"value":null,"headers":null},` + ok), "422", `{"valid":false,"verdicts":[{"valid":false,"error":"topic= nil"},{"valid":true}]}`},
		{batch(`{"topic":"t","headers":[{"key":"b","value":"AP8="},{"key":"a","value":null}],"value":""}`), "422", "topic=t b=<00ff> a=nil <>"},
		{batch(strings.Repeat(ok+",", 999) + ok), "200", `{"valid":true,`},
		{batch(strings.Repeat(ok+",", 1000) + ok), "413", "limit of 1000 records"},
		{batch(ok + `,{"topic":"t"}`), "400", `index 1: missing member \"value\"`},
		{batch(`{"Value":"b2s="}`), "400", `unknown member \"Value\", want topic or key or headers or value`},
		{batch(`{"value":"","value":"b2s="}`), "400", "duplicate member"},
		{batch(`{"value":{"a":1}}`), "400", "found a JSON object, want a base64 string"},
		{batch(`{"value":"{}"}`), "400", "want a base64 string"},
		{batch(`{"value":"b2s=","headers":[{"name":"a"}]}`), "400", "unknown member"},
		{batch(`{"value":"b2s=","headers":{"a":""}}`), "400", "headers: want an array"},
		{batch("null"), "400", `want \"{\"`},
		{request(many, "{}"), "400", `missing member \"records\"`},
		{request(many, `{"records":[`+ok), "400", `"valid":false`},
		{request(many, `{"records":[]}{}`), "400", "after the object"},
		{request(many+"?topic=t", `{"records":[]}`), "400", "no query parameters"},
	} {
		conn, r := dial(t, at)
		io.WriteString(conn, test.request)
		if got := response(r); !strings.HasPrefix(got, test.status) || !strings.Contains(got, test.want) {
			t.Errorf("%.200q: got %.200s, want %s %s", test.request, got, test.status, test.want)
		}
		conn.Close()
	}
}

func TestShortLinesAreNeitherHTTPNorTombstones(t *testing.T) {
	at, _ := echoServer(t, serve.Options{})
	for _, line := range []string{"", "P", "GET"} {
		conn, r := dial(t, at)
		io.WriteString(conn, line+"\n")
		if got := answer(t, r); !strings.Contains(got, fmt.Sprintf("topic= <%x>", line)) {
			t.Errorf("%q: got %s", line, got)
		}
	}
}

// The only slot is free for the second client once the first has been disconnected.
func TestSlowHTTPClientsAreDisconnected(t *testing.T) {
	whole := request("POST /v1/validate", "ok")
	for name, sent := range map[string]string{"in the head": whole[:20], "in the body": whole[:len(whole)-1], "idle": whole} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			at, _ := echoServer(t, serve.Options{MaxClients: 1, Idle: time.Second, Patience: time.Second})
			slow, _ := dial(t, at)
			io.WriteString(slow, sent)
			next, r := dial(t, at)
			io.WriteString(next, request("GET /healthz", ""))
			if got := response(r); !strings.Contains(got, `"clients":1,`) {
				t.Errorf("got %s", got)
			}
		})
	}
}

func TestShutdownAnswersTheHTTPRequestInProgress(t *testing.T) {
	at, stop := echoServer(t, serve.Options{Grace: time.Hour})
	idle, idleReader := dial(t, at)
	io.WriteString(idle, request("GET /healthz", ""))
	response(idleReader)
	busy, r := dial(t, at)
	io.WriteString(busy, strings.TrimSuffix(request("POST /v1/validate", "ok", "Expect: 100-continue"), "ok"))
	response(r)

	stop()
	if !gone(idle) {
		t.Error("the idle connection stays open")
	}
	io.WriteString(busy, "ok")
	if got := response(r); got != "200 {\"valid\":true}\n" {
		t.Errorf("got %s", got)
	}
}
