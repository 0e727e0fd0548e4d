package glue

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	signer "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/aws-sdk-go-v2/config"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/heartbeat"
	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/internal/text/password"
)

// Bounds on one attempt at a call.
const (
	timeout   = 30 * time.Second
	maxAnswer = 4 << 20 // bytes; a definition has at most 170,000 characters
)

// A client calls Glue by the protocol AWS JSON 1.1. The SDK finds credentials,
// signs, and says when to try again; its generated client would add a minute to
// every first build, for three calls.
type client struct {
	aws.Config
	endpoint string
	retryer  aws.Retryer
}

// newClient reads the environment and the shared files, and calls nobody.
func newClient(region string) (*client, error) {
	cfg, err := config.LoadDefaultConfig(context.Background(), config.WithRegion(region))
	if err != nil {
		return nil, err
	}
	// The region comes from a file that a pull request may change, and goes into
	// the name of the host that gets the session's token.
	if cfg.Region == "" || strings.Trim(cfg.Region, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return nil, fmt.Errorf("invalid AWS region %q: set registry.glue.region or AWS_REGION to a region such as eu-west-1", cfg.Region)
	}
	public := "https://glue." + cfg.Region + ".amazonaws.com"
	if strings.HasPrefix(cfg.Region, "cn-") {
		public += ".cn"
	}
	if cfg.HTTPClient == nil {
		cfg.HTTPClient = http.DefaultClient
	}
	endpoint := cmp.Or(os.Getenv("AWS_ENDPOINT_URL_GLUE"), aws.ToString(cfg.BaseEndpoint), public)
	if password.In(endpoint) {
		return nil, errors.New("the AWS endpoint URL contains credentials: remove them from AWS_ENDPOINT_URL_GLUE, AWS_ENDPOINT_URL or the profile")
	}
	return &client{
		Config:   cfg,
		endpoint: endpoint,
		retryer:  retry.NewStandard(func(o *retry.StandardOptions) { o.MaxAttempts = cfg.RetryMaxAttempts }),
	}, nil
}

// call runs an operation, again after throttling and failures that pass.
func (c *client) call(ctx context.Context, operation string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	credentials, err := c.Credentials.Retrieve(ctx)
	if err != nil {
		return fmt.Errorf("load AWS credentials (set AWS_PROFILE or AWS_ACCESS_KEY_ID): %w", err)
	}
	for attempt := 1; ; attempt++ {
		err := c.query(ctx, credentials, operation, body, out)
		if err == nil || attempt >= c.retryer.MaxAttempts() || !c.retryer.IsErrorRetryable(err) {
			return err
		}
		pause, _ := c.retryer.RetryDelay(attempt, err) // 0 if it fails
		if !sleep.For(ctx, pause) {
			return context.Cause(ctx)
		}
	}
}

// query makes one attempt. Every operation may be repeated.
func (c *client) query(ctx context.Context, credentials aws.Credentials, operation string, body []byte, out any) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.endpoint, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/x-amz-json-1.1")
	request.Header.Set("X-Amz-Target", "AWSGlue."+operation)
	sum := fmt.Sprintf("%x", sha256.Sum256(body))
	if err := signer.NewSigner().SignHTTP(ctx, credentials, request, sum, "glue", c.Region, time.Now()); err != nil {
		return err
	}
	response, err := c.HTTPClient.Do(request)
	if err != nil {
		return explain(err)
	}
	defer response.Body.Close()
	heartbeat.Beat(ctx)
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if err != nil {
		return explain(err)
	}
	if response.StatusCode != http.StatusOK {
		refused := &refusal{status: response.StatusCode}
		_ = json.Unmarshal(answer, refused) // of a proxy's page the status must do
		if credentials.SessionToken != "" { // a signature error quotes the signed headers
			refused.Message = strings.ReplaceAll(refused.Message, credentials.SessionToken, "***")
		}
		return refused
	}
	if err := json.Unmarshal(answer, out); err != nil {
		return fmt.Errorf("the response is not valid JSON or exceeds the limit of %d bytes: %w", maxAnswer, err)
	}
	return nil
}

// explain names the cause of a failed connection. The SDK's retryer repeats the call.
func explain(err error) error {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no response in time: %w", err)
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return closedError{}
	}
	return err
}

type closedError struct{}

func (closedError) Error() string {
	return "the connection was closed before the response was complete"
}
func (closedError) RetryableError() bool { return true }

// A refusal is an error that Glue answers with.
type refusal struct {
	Type    string `json:"__type"` // perhaps behind a namespace and #
	Message string
	status  int
}

func (r *refusal) Error() string {
	if r.Type == "" {
		return fmt.Sprintf("status %d %s", r.status, http.StatusText(r.status))
	}
	return fmt.Sprintf("%.400q", r.ErrorCode()+": "+r.Message)
}

// ErrorCode and HTTPStatusCode are what the SDK's retryer goes by.
func (r *refusal) ErrorCode() string   { return r.Type[strings.LastIndexByte(r.Type, '#')+1:] }
func (r *refusal) HTTPStatusCode() int { return r.status }

func (r *refusal) Is(target error) bool {
	return target == evctl.ErrNotFound && r.ErrorCode() == "EntityNotFoundException"
}
