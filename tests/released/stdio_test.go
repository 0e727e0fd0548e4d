package released

import (
	"bytes"
	byteorder "encoding/binary"
	"encoding/json"
	"path/filepath"
	"slices"
	"testing"
)

// serveStdio sends the requests in dir to evctl serve --stdio. It returns the promised fields of
// the greeting and of each answer.
func serveStdio(t *testing.T, dir string) [][]string {
	var requests []byte
	for _, line := range readLines(filepath.Join(dir, "requests.txt")) {
		var fields []any
		check(t, json.Unmarshal([]byte(line), &fields))
		requests = appendField(requests, frameOf(fields))
	}
	server := command(dir, binary, "serve", "--stdio", "--bundle=contracts.zip", "--topic=refunds=Refund")
	server.Stdin, server.Stderr = bytes.NewReader(requests), t.Output()
	out, err := server.Output()
	check(t, err)

	frames := splitFields(string(out))
	answers := [][]string{splitFields(frames[0])[:2]} // the greeting may gain fields
	for _, frame := range frames[1:] {
		answers = append(answers, withoutMessages(splitFields(frame)))
	}
	return answers
}

// frameOf encodes the fields of a request. A number is a length without content, such as -1 for null.
func frameOf(fields []any) (frame []byte) {
	for _, field := range fields {
		if length, ok := field.(float64); ok {
			frame = byteorder.BigEndian.AppendUint32(frame, uint32(int32(length)))
		} else {
			frame = appendField(frame, []byte(field.(string)))
		}
	}
	return frame
}

func appendField(data, field []byte) []byte {
	return append(byteorder.BigEndian.AppendUint32(data, uint32(len(field))), field...)
}

// splitFields returns the fields of a frame, or the frames of a stream.
func splitFields(data string) []string {
	fields := []string{}
	for data != "" {
		end := 4 + byteorder.BigEndian.Uint32([]byte(data[:4]))
		fields, data = append(fields, data[4:end]), data[end:]
	}
	return fields
}

// withoutMessages empties the message of an error, or of each violation.
func withoutMessages(answer []string) []string {
	for i := 1; i < len(answer); i++ {
		if answer[0] == "error" || i%3 == 0 {
			answer[i] = ""
		}
	}
	return answer
}

// TestStdioAnswersAsBefore checks the protocol on which a release's packages and other clients rely.
func TestStdioAnswersAsBefore(t *testing.T) {
	eachRelease(t, "producer.txtar", func(t *testing.T, file string) {
		dir := t.TempDir()
		check(t, unpack(file, dir))
		var want [][]string
		for _, line := range readLines(filepath.Join(dir, "answers.jsonl")) {
			var answer []string
			check(t, json.Unmarshal([]byte(line), &answer))
			want = append(want, answer)
		}
		if got := serveStdio(t, dir); !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("the answers are\n%q, want\n%q", got, want)
		}
	})
}
