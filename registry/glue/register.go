package glue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/sleep"
)

// Bounds on waiting for Glue to check a version, or to finish another writer's call.
const (
	firstPoll = 100 * time.Millisecond
	maxPoll   = 3 * time.Second
	maxWait   = 2 * time.Minute
)

// A registration is the state of a version that was submitted.
type registration struct {
	SchemaVersionID, Status string
	VersionNumber           int
}

// Register makes a schema a version of s.Subject, and returns Glue's number for it once
// it is available, or the reason why Glue refuses it. A schema that the subject has
// already keeps its number, so the call may be repeated. For a new subject, mode is its
// compatibility mode; otherwise it is nil. Glue has no references: s.Refs must be empty.
// A version that fails Glue's check keeps its number, which comes with the reason.
//
// It needs the permissions glue:CreateSchema and glue:RegisterSchemaVersion.
func (r *Registry) Register(ctx context.Context, s *evctl.Schema, mode *evctl.Mode) (version int, reason string, err error) {
	if len(s.Refs) > 0 {
		return 0, "AWS Glue has no references between schemas", nil
	}
	var state registration
	deadline := time.Now().Add(maxWait)
	for pause := firstPoll; ; pause = min(2*pause, maxPoll) {
		if state.SchemaVersionID == "" {
			state, err = r.submit(ctx, s, mode)
		} else {
			err = r.call(ctx, "GetSchemaVersion", object{"SchemaVersionId": state.SchemaVersionID}, &state)
		}
		switch code := errorCode(err); {
		case code == "InvalidInputException":
			return 0, errors.Unwrap(err).Error(), nil
		case err != nil && code != "ConcurrentModificationException":
			return 0, "", err
		case state.Status == available && state.VersionNumber > 0:
			return state.VersionNumber, "", nil
		case state.Status == failure:
			return state.VersionNumber, fmt.Sprintf("version %d has the status FAILURE: it failed Glue's compatibility check", state.VersionNumber), nil
		case err == nil && state.SchemaVersionID == "":
			return 0, "", fmt.Errorf("AWS Glue, registry %s: the response names no version", r.config.Registry)
		case time.Now().After(deadline):
			return 0, "", cmp.Or(err, fmt.Errorf("AWS Glue, registry %s: the version is still %q after %s", r.config.Registry, state.Status, maxWait))
		}
		if !sleep.For(ctx, pause) {
			return 0, "", context.Cause(ctx)
		}
	}
}

// submit creates the subject, or adds a version if it exists.
func (r *Registry) submit(ctx context.Context, s *evctl.Schema, mode *evctl.Mode) (state registration, err error) {
	if mode != nil {
		var created struct{ SchemaVersionID string }
		err := r.call(ctx, "CreateSchema", object{
			"RegistryId": object{"RegistryName": r.config.Registry}, "SchemaName": r.namer().Theirs(s.Subject),
			"DataFormat": strings.ToUpper(string(s.Format)), "Compatibility": mode.String(), "SchemaDefinition": string(s.Text),
		}, &created)
		if errorCode(err) != "AlreadyExistsException" {
			return registration{SchemaVersionID: created.SchemaVersionID}, err
		}
	}
	err = r.call(ctx, "RegisterSchemaVersion", object{"SchemaId": r.id(s.Subject), "SchemaDefinition": string(s.Text)}, &state)
	return state, err
}

func errorCode(err error) string {
	if refused, ok := errors.AsType[*refusal](err); ok {
		return refused.ErrorCode()
	}
	return ""
}
