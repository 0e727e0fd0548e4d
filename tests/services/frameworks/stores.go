package frameworks

import (
	"context"
	"database/sql"

	"github.com/jackc/pgx/v5"
	"gorm.io/gorm"

	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/tests/services/frameworks/db"
)

func payWithPGX(ctx context.Context, keys *idempotency.Middleware[pgx.Tx], order string) error {
	tx, err := keys.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, `INSERT INTO payments (order_id) VALUES ($1)`, order)
	return err
}

func payWithSQLC(ctx context.Context, keys *idempotency.Middleware[pgx.Tx], order string) error {
	tx, err := keys.Tx(ctx)
	if err != nil {
		return err
	}
	return db.New(tx).InsertPayment(ctx, order)
}

type payment struct{ OrderID string }

func payWithGORM(ctx context.Context, keys *idempotency.Middleware[*sql.Tx], orm *gorm.DB, order string) error {
	tx, err := keys.Tx(ctx)
	if err != nil {
		return err
	}
	session := orm.Session(&gorm.Session{Context: ctx, NewDB: true}) // with a context, the session has its own Statement
	session.Statement.ConnPool = tx
	return session.Create(&payment{OrderID: order}).Error
}
