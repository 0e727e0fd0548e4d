package eventtype

import (
	"strings"
	"testing"
)

func TestSubjectAndAdvice(t *testing.T) {
	match := Settings{Match: true}
	listed := Settings{Match: true, Types: map[string]string{"order.shipped": "Shipment"}}
	for _, c := range []struct {
		settings                     Settings
		subjects, name, want, advice string
	}{
		{match, "OrderShipped", "order.shipped", "OrderShipped", ""},
		{match, "order-shipped", "order.shipped", "order-shipped", ""},
		{match, "ORDER_SHIPPED", "order.shipped", "ORDER_SHIPPED", ""},
		{match, "SMSSentV2", "sms.sent.v2", "SMSSentV2", ""},
		{match, "shop/OrderPaid", "shop.order_paid", "shop/OrderPaid", ""},
		{match, "OrderShipped order.shipped", "order.shipped", "order.shipped", ""},
		{match, "order.line_added", "order.line.added", "", ""},
		{match, "OrderShipped", "orders.hipped", "", "{orders.hipped: SUBJECT}"},
		{match, "OrderShipped order-shipped", "order.shipped", "", "matches the subjects OrderShipped and order-shipped"},
		{match, "parcel invoice", "parcel.sent", "", "event-types: {parcel.sent: parcel}"},
		{match, "parcel invoice", "a.b", "", "{a.b: SUBJECT}"},
		{match, "null", "a: null", "", `{"a: null": "null"}`},
		{Settings{}, "OrderShipped OrderShippedLate", "order.shipped", "", "{order.shipped: OrderShipped}"},
		{listed, "OrderShipped Shipment", "order.shipped", "Shipment", ""},
		{listed, "order.shipped Shipment", "order.shipped", "order.shipped", ""},
		{listed, "parcel Shipment", "parcel.sent", "", "to event-types in evctl.yaml: parcel.sent: parcel"},
	} {
		index := c.settings.Index(strings.Fields(c.subjects))
		if got := index.Find([]byte(c.name)); got != c.want {
			t.Errorf("%s among %s: got %q, want %q", c.name, c.subjects, got, c.want)
		}
		if got := index.Advice(c.name); !strings.Contains(got, c.advice) {
			t.Errorf("%s among %s: the advice %q lacks %q", c.name, c.subjects, got, c.advice)
		}
	}
}
