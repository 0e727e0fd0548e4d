package shop

import "database/sql"

// Broker stands in for a Kafka client, which would need no directive.
type Broker interface {
	//evctl:publish
	Send(topic string, event any) error
}

//evctl:event order.paid
type Paid struct {
	OrderID string `json:"order_id"`
	Total   int64  `json:"total"`
}

func Pay(db *sql.DB, broker Broker, event Paid) error {
	if _, err := db.Exec(`UPDATE orders SET paid = true WHERE id = $1`, event.OrderID); err != nil {
		return err
	}
	return broker.Send("orders", event)
}
