package access

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"time"
)

// maxAuditText bounds each text that a caller chooses.
const maxAuditText = 1024

// A Change is what a request changed, or asked to change, as far as its path does not say.
type Change struct {
	Version  int   `json:"version,omitempty"`
	Versions []int `json:"versions,omitempty"` // of a deleted subject
	ID       int   `json:"id,omitempty"`
	Imported bool  `json:"imported,omitempty"` // the caller chose the id, so compatibility is not checked
	Setting  any   `json:"setting,omitempty"`  // the new config, mode or id counters
}

// Record sets the change of the request's line in the audit log. The last call counts.
func Record(ctx context.Context, change Change) {
	if c, ok := ctx.Value(callerKey{}).(*caller); ok {
		c.change = change
	}
}

// An auditRecord is one line of the audit log. It holds no header and no schema.
type auditRecord struct {
	Time      time.Time `json:"time"`
	User      string    `json:"user,omitempty"`
	Address   string    `json:"address"`
	Method    string    `json:"method"`
	Path      string    `json:"path"`
	Permanent bool      `json:"permanent,omitempty"`
	Force     bool      `json:"force,omitempty"`
	Recursive bool      `json:"recursive,omitempty"`
	Subject   string    `json:"subject,omitempty"`
	Change
	Status  int    `json:"status"`
	Outcome string `json:"outcome"`
}

// audit records a request that was denied, or that asked for the right to change something.
func (g *Guard) audit(r *http.Request, c *caller, status int, now time.Time) {
	var asked *question
	if c != nil {
		asked = c.asked.Load()
	}
	denied := status == http.StatusUnauthorized || status == http.StatusForbidden
	if !denied && (isRead(r) || asked == nil || asked.right == Read) {
		return
	}
	flag := func(name string) bool { return !isRead(r) && strings.EqualFold(r.URL.Query().Get(name), "true") }
	record := auditRecord{
		Time: now.UTC(), Address: address(r), Method: clip(r.Method), Path: clip(r.URL.EscapedPath()), Status: status,
		Permanent: r.Method == http.MethodDelete && flag("permanent"), Force: flag("force"), Recursive: flag("recursive"),
	}
	if c != nil {
		record.User, record.Change = c.name, c.change
		record.Setting = clipMembers(c.change.Setting)
	} else if name, _, _ := r.BasicAuth(); g.users.Load() != nil && g.users.Load().byName[name] != nil {
		record.User = name // an unknown name may be a password in the wrong field
	}
	if asked != nil {
		record.Subject = clip(asked.subject)
	}
	switch {
	case denied:
		record.Outcome = "denied"
	case status >= http.StatusInternalServerError:
		record.Outcome = "failed"
	case status >= http.StatusBadRequest:
		record.Outcome = "refused"
	default:
		record.Outcome = "ok"
	}
	g.auditing.Lock()
	defer g.auditing.Unlock()
	if err := json.NewEncoder(g.options.Audit).Encode(record); err != nil {
		g.options.Logger.Error("write the audit log", slog.Any("error", err), slog.Any("record", record))
	}
}

// clipMembers bounds each member of a setting by itself, so that a long one cannot push another out of the line.
func clipMembers(setting any) any {
	var members map[string]json.RawMessage
	if text, _ := json.Marshal(setting); json.Unmarshal(text, &members) != nil || members == nil {
		return nil
	}
	for name, value := range members {
		if len(value) > maxAuditText {
			members[name], _ = json.Marshal(clip(string(value)))
		}
	}
	return members
}

func clip(text string) string { return text[:min(len(text), maxAuditText)] }
