package bucket

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/logging"

	"github.com/evctl/evctl/internal/text/password"
)

// envPathStyle puts the bucket's name into the path (on) or the host (off).
// The default is on with an endpoint of the user's, and off for AWS.
const envPathStyle = "EVCTL_S3_PATH_STYLE"

// The encryption headers of an upload, for a bucket whose policy demands them.
const (
	envEncryption = "EVCTL_S3_SSE"
	envKMSKey     = "EVCTL_S3_SSE_KMS_KEY_ID"
)

type encryption struct {
	method types.ServerSideEncryption
	key    *string
}

func readEncryption() (encryption, error) {
	e := encryption{method: types.ServerSideEncryption(os.Getenv(envEncryption))}
	if key := os.Getenv(envKMSKey); key != "" {
		e.key = &key
	}
	switch {
	case e.method == types.ServerSideEncryptionAwsKms || e.method == types.ServerSideEncryptionAwsKmsDsse:
	case e.method != "" && e.method != types.ServerSideEncryptionAes256:
		return e, fmt.Errorf("%s is %q: want AES256, aws:kms or aws:kms:dsse", envEncryption, e.method)
	case e.key != nil:
		return e, fmt.Errorf("%s needs %s=aws:kms", envKMSKey, envEncryption)
	}
	return e, nil
}

// How long a request may take, with its retries.
const (
	readTimeout   = 2 * time.Minute
	uploadTimeout = 15 * time.Minute
)

type store struct {
	ctx            context.Context
	client         *s3.Client
	bucket, prefix string
	encryption     encryption
}

func openS3(ctx context.Context, address string) (Bucket, error) {
	name, prefix, _ := strings.Cut(strings.TrimPrefix(address, "s3://"), "/")
	prefix = strings.TrimSuffix(prefix, "/")
	switch {
	case password.In(address) || strings.Contains(name, "@"):
		return nil, errors.New("the s3:// address must not contain credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case name == "" || strings.ContainsAny(name, ":?# ") || prefix != "" && !fs.ValidPath(prefix):
		return nil, fmt.Errorf("%s is not a valid address: want s3://BUCKET/PREFIX, and another store's URL in AWS_ENDPOINT_URL_S3", address)
	}
	style := os.Getenv(envPathStyle)
	if style != "" && style != "on" && style != "off" {
		return nil, fmt.Errorf("%s is %q: want on or off", envPathStyle, style)
	}
	encryption, err := readEncryption()
	if err != nil {
		return nil, err
	}
	cfg, err := config.LoadDefaultConfig(ctx, config.WithLogger(logging.Nop{}))
	if err != nil {
		return nil, fmt.Errorf("read the AWS settings: %w", err)
	}
	client := s3.NewFromConfig(cfg, func(o *s3.Options) {
		if o.BaseEndpoint != nil {
			o.Region = cmp.Or(o.Region, "us-east-1")
		}
		o.UsePathStyle = style == "on" || style == "" && o.BaseEndpoint != nil
		// Other stores refuse the SDK's newer checksums. All of them check Content-MD5.
		o.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenRequired
		o.ResponseChecksumValidation = aws.ResponseChecksumValidationWhenRequired
	})
	switch o := client.Options(); {
	case o.Region == "":
		return nil, errors.New("no AWS region for " + address + ": set AWS_REGION, or AWS_ENDPOINT_URL_S3 for another store")
	case password.In(aws.ToString(o.BaseEndpoint)):
		return nil, errors.New("the AWS endpoint URL contains credentials: remove them from AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or the profile")
	}
	return &store{ctx, client, name, prefix, encryption}, nil
}

func (s *store) key(name string) string {
	if key := path.Join(s.prefix, name); key != "." {
		return key
	}
	return ""
}

func (s *store) Address(name string) string { return "s3://" + path.Join(s.bucket, s.key(name)) }

func (s *store) List(dir string) (objects []Object, err error) {
	withSlash := func(key string) string { return strings.TrimPrefix(key+"/", "/") }
	pages := s3.NewListObjectsV2Paginator(s.client, &s3.ListObjectsV2Input{Bucket: &s.bucket, Prefix: aws.String(withSlash(s.key(dir)))})
	for pages.HasMorePages() {
		ctx, cancel := context.WithTimeout(s.ctx, readTimeout)
		page, err := pages.NextPage(ctx)
		cancel()
		if err != nil {
			return nil, s.failed("list", dir, err)
		}
		for _, o := range page.Contents {
			if key := aws.ToString(o.Key); !strings.HasSuffix(key, "/") { // a console's stand-in for a folder
				objects = append(objects, Object{strings.TrimPrefix(key, withSlash(s.key("."))), aws.ToInt64(o.Size), aws.ToTime(o.LastModified)})
			}
		}
	}
	return sorted(objects), nil
}

// Put goes through a temporary file: an upload needs its name first, and a retry needs its bytes again.
func (s *store) Put(write func(io.Writer) (string, error)) error {
	sum := md5.New()
	summed := func(w io.Writer) (string, error) { return write(io.MultiWriter(w, sum)) }
	return spool(os.TempDir(), 0o600, summed, func(file *os.File, name string) error {
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(s.ctx, uploadTimeout)
		defer cancel()
		_, err := s.client.PutObject(ctx, &s3.PutObjectInput{
			Bucket: &s.bucket, Key: aws.String(s.key(name)), Body: file,
			ServerSideEncryption: s.encryption.method, SSEKMSKeyId: s.encryption.key,
			ContentMD5: aws.String(base64.StdEncoding.EncodeToString(sum.Sum(nil))),
		})
		return s.failed("upload", name, err)
	})
}

// A storeError is a failed request, with the way out.
type storeError struct {
	text, hint string
	is         error
}

func (e *storeError) Error() string   { return e.text }
func (e *storeError) Unwrap() error   { return e.is }
func (e *storeError) Hints() []string { return []string{e.hint} }

// failed words an error of the client. It returns nil for nil.
func (s *store) failed(op, name string, err error) error {
	if err == nil {
		return nil
	}
	if s.ctx.Err() != nil {
		return &fs.PathError{Op: op, Path: s.Address(name), Err: s.ctx.Err()}
	}
	e := &storeError{text: err.Error(), hint: "check the network, the AWS credentials and AWS_ENDPOINT_URL_S3"}
	if said, ok := errors.AsType[smithy.APIError](err); ok {
		e.text = strings.TrimSuffix(said.ErrorCode()+": "+said.ErrorMessage(), ": ")
	}
	if response, ok := errors.AsType[*awshttp.ResponseError](err); ok {
		switch response.HTTPStatusCode() {
		case http.StatusNotFound:
			e.is, e.hint = fs.ErrNotExist, "check the address; evctl creates no bucket"
		case http.StatusForbidden:
			e.is, e.hint = fs.ErrPermission, "check the AWS credentials, and that they allow s3:ListBucket, s3:GetObject and, to write, s3:PutObject; restore a file from a cold storage class first"
			if op == "upload" {
				e.hint = "check the AWS credentials, and that they allow s3:PutObject; if the bucket demands an encryption header, set " + envEncryption
			}
		case http.StatusMovedPermanently:
			e.hint = "set AWS_REGION to the region of the bucket"
		}
	}
	return &fs.PathError{Op: op, Path: s.Address(name), Err: e}
}
