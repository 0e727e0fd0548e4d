package serve_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/serve"
)

func TestKeys(t *testing.T) {
	address, _ := echoServer(t, serve.Options{Keyed: func(_ string, key []byte, _ []envelope.Header, _ []byte) error {
		return fmt.Errorf("key <%x>", key)
	}})
	conn, err := net.Dial("tcp", address.String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	responses := bufio.NewReader(conn)
	for _, test := range []struct{ path, body, want string }{
		{"", "ok", `200 {"valid":true}`},
		{"?key=%00a", "ok", "key <0061>"},
		{"?key=", "ok", "key <>"},
		{"?key=a&key=b", "ok", `duplicate query parameter \"key\"`},
		{"/batch", `{"records":[{"value":"b2s="}]}`, `200 {"valid":true`},
		{"/batch", `{"records":[{"key":"AGE=","value":"b2s="}]}`, "key <0061>"},
		{"/batch", `{"records":[{"key":null,"value":"b2s="}]}`, "key <>"},
		{"/batch", `{"records":[{"key":"o_1","value":"b2s="}]}`, "want a base64 string, or null for a record without a key"},
	} {
		io.WriteString(conn, request("POST /v1/validate"+test.path, test.body))
		if got := response(responses); !strings.Contains(got, test.want) {
			t.Errorf("%s %s: got %s, want %s", test.path, test.body, got, test.want)
		}
	}
}
