package retry

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// pgx does not call this error safe to retry, because the request may have reached the server.
func TestConnectionThatClosesDuringAResponseIsDisconnected(t *testing.T) {
	if err := fmt.Errorf("receive: %w", pgconn.ErrConnClosed); !Disconnected(err) {
		t.Errorf("%v does not count as a failed connection", err)
	}
}
