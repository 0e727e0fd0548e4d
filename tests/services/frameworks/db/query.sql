-- name: InsertPayment :exec
INSERT INTO payments (order_id) VALUES ($1);
