package live

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
)

// deadLetters returns a command of evctl dead-letters for a consumer.
func (s *System) deadLetters(ctx context.Context, consumer *Process, verb string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(s.options.Bin, "evctl"), append([]string{"dead-letters", verb, "http://" + consumer.Addr}, args...)...)
	cmd.Env = []string{"EVCTL_ADMIN_TOKEN=" + token}
	return cmd
}

// demoPoison makes billing refuse one entry, and has an operator find and replay it.
func (s *System) demoPoison(ctx context.Context, client *Client, out io.Writer) error {
	fmt.Fprintln(out, "\n4. A faulty constraint makes billing refuse an entry. The account's next entry is parked behind it, and other accounts go on.")
	db := s.DB["billing"]
	_, err := db.Exec(ctx, fmt.Sprintf("ALTER TABLE billing_accounts ADD CONSTRAINT faulty CHECK (account_id <> %d) NOT VALID", client.accounts[2]))
	for i := 0; i < 2 && err == nil; i++ {
		err = client.Transfer(ctx, 0, 2, 700)
	}
	if err == nil {
		err = s.Drain(ctx)
	}
	var id string
	if err == nil {
		err = db.QueryRow(ctx, "SELECT dead_letter_id::text FROM inbox_dead_letters WHERE status = 'dead'").Scan(&id)
	}
	operate := func(verb string, args ...string) {
		if err != nil {
			return
		}
		cmd := s.deadLetters(ctx, s.Billing, verb, args...)
		var text []byte
		text, err = cmd.CombinedOutput()
		fmt.Fprintln(out, "   $ evctl", strings.Join(cmd.Args[1:], " "))
		for line := range strings.Lines(string(text)) {
			fmt.Fprint(out, "   ", line)
		}
	}
	operate("ls")
	operate("show", id)
	if err == nil {
		fmt.Fprintln(out, "   The team drops the constraint.")
		_, err = db.Exec(ctx, "ALTER TABLE billing_accounts DROP CONSTRAINT faulty")
	}
	operate("replay", id)
	if err != nil {
		return fmt.Errorf("the poisoned event: %w", err)
	}
	var left, booked int64
	if err = db.QueryRow(ctx, "SELECT (SELECT count(*) FROM inbox_dead_letters), sum(entries) FROM billing_accounts").Scan(&left, &booked); err == nil {
		fmt.Fprintf(out, "   billing has %d dead letters, and has booked %d entries.\n", left, booked)
	}
	return err
}
