CREATE TABLE payments (order_id TEXT NOT NULL);
