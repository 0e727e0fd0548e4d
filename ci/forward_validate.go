package ci

import (
	"context"
	"io"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/ci/tally"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/tlsfiles"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/app/validate"
)

// MaxFindings limits the findings of each severity in a report of events. Further
// ones are only counted.
const MaxFindings = validate.MaxFindings

// Events is a stream of events to validate.
type Events struct {
	Name string // used in positions
	Size int64  // in bytes; 0 if unknown
	Open func() (io.ReadCloser, error)
}

// A Validation selects the events to check and how to check them.
type Validation struct {
	Role   envelope.Role
	Origin envelope.Origin
	Inputs []Events
	// Messages is the message type of Protobuf inputs. If it is set, an input without
	// the extension of another format is read as Protobuf.
	Messages MessageType

	Offset    int64        // skip events that start before this decompressed byte or Parquet row of the only input
	Limit     int          // check at most this many events; 0 for all
	Unordered bool         // skip the ordering checks
	Sample    int          // check one event in this many, without ordering checks; 0 and 1 for all
	FailFast  bool         // stop at the first invalid event
	Tally     *tally.Tally // if set, counts events by type, version and rule
	// Progress, if set, is called periodically, by one goroutine at a time.
	Progress func(Progress)
}

func (v Validation) options() validate.Options {
	o := validate.Options{
		Role: v.Role, Origin: v.Origin, Messages: validate.MessageType(v.Messages), Offset: v.Offset, Limit: v.Limit,
		Unordered: v.Unordered, Sample: v.Sample, FailFast: v.FailFast, Tally: v.Tally,
	}
	if v.Progress != nil {
		o.Progress = func(p validate.Progress) { v.Progress(Progress(p)) }
	}
	return o
}

// Progress reports how much input has been checked.
type Progress struct {
	Events, Invalid int
	Bytes, Size     int64 // bytes read, and in total; Size is 0 if unknown
}

// A MessageType names the Protobuf message type of an input.
type MessageType struct {
	// File is a .proto file or a serialized FileDescriptorSet. Imports are searched in
	// the file's directory and then in its parents, up to the working directory.
	File string
	Name string // fully qualified
}

// Validate checks each input, as a separate stream, against the envelope rules and
// the schemas of the configured registry. Without a configuration or a registry it
// checks only the envelope, and adds a note that says so.
//
// Deprecated: Run `evctl validate`, or use [envelope.NewValidator].
func Validate(ctx context.Context, cfg *config.Config, v Validation) (report.Report, error) {
	inputs := make([]validate.Input, len(v.Inputs))
	for i, input := range v.Inputs {
		inputs[i] = validate.Input(input)
	}
	return public(validate.Inputs(ctx, cfg, inputs, v.options()))
}

// EventFiles expands arguments into file names, each listed once. A directory expands
// to the event files below it, including Protobuf files if messages is set; a glob
// expands to its matches; "-" is kept. Names are relative to dir, which is empty for
// the working directory.
//
// Deprecated: Run `evctl validate`.
func EventFiles(dir string, args []string, messages MessageType) ([]string, error) {
	return public(validate.EventFiles(dir, args, validate.MessageType(messages)))
}

// Forks compares two dumps of one stream and reports the aggregate versions that
// differ. The dumps may be in any format that [Validate] reads.
//
// Deprecated: Run `evctl validate --fork-of`.
func Forks(ctx context.Context, cfg *config.Config, first, second Events, messages MessageType) (out report.Report, err error) {
	return public(validate.Forks(ctx, cfg, validate.Input(first), validate.Input(second), validate.MessageType(messages)))
}

// A Topic is a time range of a Kafka topic. A zero From is the start of the topic,
// a zero To its current end.
type Topic struct {
	Brokers  []string // host:port
	Name     string
	Group    string                   // consumer group; if empty, no offsets are committed
	From, To time.Time                // record timestamps: From is inclusive, To exclusive
	Environ  func(name string) string // looks up the EVCTL_KAFKA_… settings
}

// ParseTopic parses kafka://HOST:PORT,…/TOPIC. It returns false if the text does not
// start with kafka://.
//
// Deprecated: Run `evctl validate`.
func ParseTopic(text string) (t Topic, is bool, err error) {
	topic, is, err := topics.Parse(text)
	return Topic(topic), is, publicError(err)
}

// ParseTime parses an RFC 3339 time, a date, or a duration before now such as 24h.
// Empty text is the zero time.
//
// Deprecated: Run `evctl validate`.
func ParseTime(text string, now time.Time) (time.Time, error) {
	return public(topics.ParseTime(text, now))
}

// ValidateTopic checks the partitions of a topic concurrently, each as a separate
// stream. The limit applies to each partition.
//
// Deprecated: Run `evctl validate`.
func ValidateTopic(ctx context.Context, cfg *config.Config, topic Topic, v Validation) (report.Report, error) {
	return public(validate.Partitions(ctx, cfg, topics.Topic(topic), v.options()))
}

// A Service configures the validation server.
type Service struct {
	Role    envelope.Role
	Address string // see serve.Listen
	Users   []int  // see serve.Options
	TLS     TLSFiles
	Grace   time.Duration   // see serve.Options
	Refresh time.Duration   // interval between reloads of the registry; 0 loads it once
	Ready   func(at string) // called when clients can connect
	Failed  func(error)     // called when a reload or the fetch of schema ids fails
}

// TLSFiles are the paths of PEM files; the zero value disables TLS. The certificate
// is read for each connection, so a renewal needs no restart.
type TLSFiles struct {
	Certificate, Key string
	ClientCA         string // if set, clients need a certificate signed by one of these CAs
}

// Serve validates the events that clients send, until ctx is done.
//
// Deprecated: Run `evctl serve`, or use package envelope/serve.
func Serve(ctx context.Context, cfg *config.Config, s Service) (err error) {
	service := validate.Service{
		Role: s.Role, Address: s.Address, Users: s.Users, TLS: tlsfiles.Files(s.TLS),
		Grace: s.Grace, Refresh: s.Refresh, Ready: s.Ready,
	}
	if s.Failed != nil {
		service.Failed = func(err error) { s.Failed(publicError(err)) }
	}
	return publicError(validate.Serve(ctx, cfg, service))
}

// Bundle writes the repository's schemas and the validation settings into one
// archive for [envelope.FromBundle]. With a remote registry it includes the schema ids.
//
// Deprecated: Run `evctl bundle`.
func Bundle(ctx context.Context, cfg *config.Config) (bundle []byte, err error) {
	bundle, _, err = validate.Bundle(ctx, cfg, "")
	return bundle, publicError(err)
}

// Plans describes how the payloads of a subject, or of one version, are validated.
//
// Deprecated: Run `evctl explain --plan`.
func Plans(ctx context.Context, cfg *config.Config, name string) (plans []envelope.Plan, err error) {
	return public(validate.Plans(ctx, cfg, name))
}
