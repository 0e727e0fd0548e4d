package pullrequest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// maxAnswer bounds one page of comments, in bytes.
const maxAnswer = 128 << 20

var errRefused = errors.New("no right to comment")

// call sends a comment's text, if there is one, and decodes the answer into result, if that is not nil.
func (r *Request) call(ctx context.Context, method, path, text string, result any) (http.Header, error) {
	if r.token == "" {
		return nil, fmt.Errorf("%w: %s", errRefused, r.hint)
	}
	var body bytes.Buffer
	if text != "" {
		if err := json.NewEncoder(&body).Encode(map[string]string{"body": text}); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(r.api, "/")+path, &body)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+r.token)
	request.Header.Set("Accept", "application/json")
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "evctl")
	// A followed redirect would turn a POST into a GET, which looks like success.
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	switch status := response.StatusCode; {
	case status == http.StatusUnauthorized, status == http.StatusForbidden, status == http.StatusNotFound:
		return nil, fmt.Errorf("%w (HTTP %d): %s", errRefused, status, r.hint)
	case status >= http.StatusMultipleChoices:
		return nil, fmt.Errorf("%s %s: HTTP %d", method, path, status)
	case result == nil:
		return response.Header, nil
	}
	if err := json.NewDecoder(io.LimitReader(response.Body, maxAnswer)).Decode(result); err != nil {
		return nil, fmt.Errorf("%s %s: read the answer: %w", method, path, err)
	}
	return response.Header, nil
}
