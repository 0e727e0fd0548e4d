CREATE TABLE orders (
  order_id     TEXT   PRIMARY KEY,
  tenant       TEXT   NOT NULL,
  reference    TEXT   NOT NULL, -- the client's own name for the order; not unique
  sku          TEXT   NOT NULL,
  quantity     BIGINT NOT NULL,
  amount_minor BIGINT NOT NULL,
  currency     TEXT   NOT NULL,
  status       TEXT   NOT NULL CHECK (status IN ('placed', 'paying', 'paid')),
  version      BIGINT NOT NULL  -- of the order's latest event
);
CREATE INDEX orders_by_reference ON orders (tenant, reference);

CREATE TABLE payments (
  payment_id TEXT PRIMARY KEY,
  order_id   TEXT NOT NULL REFERENCES orders,
  charge_id  TEXT NOT NULL -- the vendor's id
);
CREATE INDEX payments_by_order ON payments (order_id);
