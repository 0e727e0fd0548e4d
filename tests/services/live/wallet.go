package live

import "context"

// addWallet makes each payment of an order a payout from a wallet. A trigger books a debit in the
// step that reserves the order, and a refund in the step that releases it. Unlike the order's
// status, the bookings show a step that commits twice.
func (s *System) addWallet(ctx context.Context) error {
	_, err := s.DB["orders"].Exec(ctx, `
		CREATE TABLE wallet (order_id text NOT NULL, kind text NOT NULL);
		CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO wallet VALUES (NEW.order_id, CASE NEW.status WHEN 'paying' THEN 'debit' ELSE 'refund' END);
			RETURN NULL;
		END $$;
		CREATE TRIGGER book AFTER UPDATE OF status ON orders FOR EACH ROW WHEN (NEW.status <> 'paid') EXECUTE FUNCTION book()`)
	return err
}
