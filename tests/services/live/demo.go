package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

const demoMomentLimit = 30 * time.Second

// Demo kills a handler and both relays at their worst moments, poisons an event, tells what it observes, and checks the system.
func (s *System) Demo(ctx context.Context, client *Client, out io.Writer) (*Report, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fmt.Fprintln(out, "PostgreSQL, Kafka, a payment vendor and four services run: orders -> fulfillment, ledger -> billing.")
	order, err := client.Place(ctx, 2400)
	if err == nil {
		err = s.Drain(ctx) // so that the next record is order.paid
	}
	if err != nil {
		return nil, err
	}

	// tell prints a line about the result of a query. The first error ends the story.
	tell := func(format, service, query string) {
		var result string
		if err == nil {
			err = s.DB[service].QueryRow(ctx, "SELECT ("+query+")::text").Scan(&result)
		}
		if err == nil {
			fmt.Fprintf(out, "   "+format+"\n", result)
		}
	}
	kill := func(moment Moment, p *Process, story string) {
		if !moment(ctx, demoMomentLimit, p.Kill) {
			err = errors.Join(err, fmt.Errorf("%s did not reach the moment to kill it", p.Name))
		} else if err == nil {
			fmt.Fprintf(out, "\n%s SIGKILL to %s.\n", story, p.Name)
		}
	}
	restart := func(p *Process) {
		if err == nil {
			err = p.Start(ctx)
		}
	}

	charged, stored, paid := s.AfterCharge(), s.AfterStore(OrdersTopic), make(chan error, 1)
	go func() { paid <- client.Pay(ctx, order, "tok_visa") }()
	kill(charged, s.Orders, "1. A client pays an order. The vendor has charged the card, and the handler has not committed.")
	tell("The database has %s payments. The client does not know the outcome, and retries with the same key.", "orders", "SELECT count(*) FROM payments")
	if restart(s.Orders); err == nil {
		err = <-paid
	}
	if err != nil {
		cancel() // so that the armed trap does not wait
	} else {
		charges := s.Vendor.Charges()
		fmt.Fprintf(out, "   A new process takes over after the lease. The vendor has had %d calls with one key, and made %d charge.\n", charges[0].Calls, len(charges))
	}

	kill(stored, s.OrdersRelay, "2. The broker has stored order.paid, and the relay has not deleted its row.")
	tell("The outbox still has %s row, so a new relay publishes the event again.", "orders", "SELECT count(*) FROM outbox")
	if restart(s.OrdersRelay); err == nil {
		err = s.Drain(ctx)
	}
	tell("fulfillment has read past both copies, and made %s shipment.", "fulfillment", "SELECT count(*) FROM shipments")
	if err != nil {
		return nil, errors.Join(err, s.failure())
	}

	stored = s.AfterStore(LedgerTopic)
	err = client.Transfer(ctx, 0, 1, 2500)
	kill(stored, s.LedgerRelay, "3. The same happens to the entries of a transfer.")
	if restart(s.LedgerRelay); err == nil {
		err = s.Drain(ctx)
	}
	tell("billing has read past the copies, and booked %s entries.", "billing", "SELECT coalesce(sum(entries), 0) FROM billing_accounts")
	if err == nil && !s.options.WithoutAdmin {
		err = s.demoPoison(ctx, client, out)
	}
	if err != nil {
		return nil, errors.Join(err, s.failure())
	}
	return s.Check(ctx, client)
}
