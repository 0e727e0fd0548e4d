package kafka

import (
	"context"
	"fmt"
	"strings"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/aws"
	bearer "github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/evctl/evctl/internal/oauth"
)

// The mechanisms of SASL.
const (
	Plain       = "plain"
	Scram256    = "scram-sha-256"
	Scram512    = "scram-sha-512"
	OAuthBearer = "oauthbearer"
	MSKIAM      = "aws-msk-iam"
)

// Mechanisms lists them.
func Mechanisms() []string { return []string{Plain, Scram256, Scram512, OAuthBearer, MSKIAM} }

// canonical maps Kafka's spelling of a mechanism, such as AWS_MSK_IAM, to ours.
func canonical(mechanism string) string {
	return strings.ReplaceAll(strings.ToLower(mechanism), "_", "-")
}

func (s Settings) mechanism(environ func(string) string) (sasl.Mechanism, error) {
	switch s.Mechanism {
	case MSKIAM:
		return s.iam()
	case OAuthBearer:
		token, err := s.tokens(environ)
		return bearer.Oauth(func(ctx context.Context) (bearer.Auth, error) {
			token, err := token(ctx)
			return bearer.Auth{Token: token, Extensions: s.Extensions}, err
		}), err
	}
	if s.User == "" {
		return nil, fmt.Errorf("requires a user name: set %s", EnvUser)
	}
	if _, err := s.Password.read(environ); err != nil { // fail before connecting
		return nil, err
	}
	if s.Mechanism == Plain {
		return plain.Plain(func(context.Context) (plain.Auth, error) {
			password, err := s.Password.read(environ)
			return plain.Auth{User: s.User, Pass: password}, err
		}), nil
	}
	login := func(context.Context) (scram.Auth, error) {
		password, err := s.Password.read(environ)
		return scram.Auth{User: s.User, Pass: password}, err
	}
	if s.Mechanism == Scram256 {
		return scram.Sha256(login), nil
	}
	return scram.Sha512(login), nil
}

// tokens returns the source of bearer tokens: a token that is set, or else the token endpoint.
func (s Settings) tokens(environ func(string) string) (func(context.Context) (string, error), error) {
	if s.Token == (Secret{}) && s.grant != (oauth.Config{}) {
		source, err := oauth.New(s.grant, nil)
		return source.Token, err
	}
	if s.Token == (Secret{}) {
		s.Token.Env = EnvToken
	}
	_, err := s.Token.read(environ) // fail before connecting
	return func(context.Context) (string, error) { return s.Token.read(environ) }, err
}

// iam signs each login with the credentials that the AWS SDK finds.
func (s Settings) iam() (sasl.Mechanism, error) {
	cfg, err := config.LoadDefaultConfig(context.Background(), config.WithSharedConfigProfile(s.awsProfile))
	if err != nil {
		return nil, err
	}
	return aws.ManagedStreamingIAM(func(ctx context.Context) (aws.Auth, error) {
		c, err := cfg.Credentials.Retrieve(ctx)
		if err != nil {
			return aws.Auth{}, fmt.Errorf("load AWS credentials (set AWS_PROFILE or AWS_ACCESS_KEY_ID): %w", err)
		}
		return aws.Auth{AccessKey: c.AccessKeyID, SecretKey: c.SecretAccessKey, SessionToken: c.SessionToken, UserAgent: "evctl"}, nil
	}), nil
}
