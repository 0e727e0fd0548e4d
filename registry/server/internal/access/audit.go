package access

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"time"
)

// maxAuditText bounds each text that a caller chooses.
const maxAuditText = 1024

// An auditRecord is one line of the audit log. It holds no header, query or body.
type auditRecord struct {
	Time      time.Time `json:"time"`
	User      string    `json:"user,omitempty"`
	Address   string    `json:"address"`
	Method    string    `json:"method"`
	Path      string    `json:"path"`
	Permanent bool      `json:"permanent,omitempty"`
	Subject   string    `json:"subject,omitempty"`
	Status    int       `json:"status"`
	Outcome   string    `json:"outcome"`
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
	record := auditRecord{
		Time: now.UTC(), Address: address(r), Method: clip(r.Method), Path: clip(r.URL.EscapedPath()), Status: status,
		Permanent: r.Method == http.MethodDelete && strings.EqualFold(r.URL.Query().Get("permanent"), "true"),
	}
	if c != nil {
		record.User = c.name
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

func clip(text string) string { return text[:min(len(text), maxAuditText)] }
