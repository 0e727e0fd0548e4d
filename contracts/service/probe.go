package service

import (
	"bytes"
	"regexp"
)

// A Probe says how a running service is tested by evctl probe.
type Probe struct {
	Targets []struct {
		URL         string `yaml:"url"`
		Environment string `yaml:"environment"`
	} `yaml:"targets"`
	Auth            ProbeAuth                `yaml:"auth"`
	AuthOtherTenant ProbeAuth                `yaml:"authOtherTenant"`
	Safe            bool                     `yaml:"safe"`
	MaxEffects      int                      `yaml:"maxEffects"`
	Setup           []ProbeStep              `yaml:"setup"`
	Cases           map[string]ProbeCase     `yaml:"cases"`     // by operationId
	Consumers       map[string]ProbeConsumer `yaml:"consumers"` // by topic or group
	Evidence        string                   `yaml:"evidence"`  // the file that evctl probe writes
	MaxAge          Duration                 `yaml:"maxAge"`    // of that file
}

// ProbeAuth names the environment variable that holds a credential.
type ProbeAuth struct {
	Type     string `yaml:"type"`
	TokenEnv string `yaml:"tokenEnv"`
}

// A ProbeStep prepares a probe.
type ProbeStep struct {
	Op      string            `yaml:"op"`
	Path    map[string]string `yaml:"path"`
	Body    string            `yaml:"body"` // a file
	Capture map[string]string `yaml:"capture"`
}

// A ProbeCase says how to call an operation and how to see its effect.
type ProbeCase struct {
	Path       map[string]string `yaml:"path"`
	Body       string            `yaml:"body"` // a file
	ResourceID string            `yaml:"resourceId"`
	Oracle     struct {
		Get   string `yaml:"get"`
		Count string `yaml:"count"`
	} `yaml:"oracle"`
	Mutate        string `yaml:"mutate"`
	BusinessError string `yaml:"businessError"` // a file
	Stall         struct {
		Header map[string]string `yaml:"header"`
	} `yaml:"stall"`
	CountSQL string   `yaml:"countSql"` // counts the effects in the database
	Tables   []string `yaml:"tables"`   // hold the effect
}

// A ProbeConsumer says how to give a consumer an event and how to see its effect.
type ProbeConsumer struct {
	Event    string   `yaml:"event"`    // a file
	CountSQL string   `yaml:"countSql"` // counts the effects in the database
	Tables   []string `yaml:"tables"`   // hold the effect
	Topic    string   `yaml:"topic"`    // that the consumer reads in the test, if it has another name
}

// withoutPlaceholders replaces each placeholder of a body template with digits, which are
// valid JSON in a string and as a value. Positions stay the same.
func withoutPlaceholders(template []byte) []byte {
	return regexp.MustCompile(`\{\{[a-z][^{}"\n]*\}\}`).ReplaceAllFunc(template, func(placeholder []byte) []byte {
		return bytes.Repeat([]byte("1"), len(placeholder))
	})
}
