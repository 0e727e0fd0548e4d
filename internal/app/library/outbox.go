package library

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/app/upkeep"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// A Broker is the Kafka cluster to which an outbox is published.
type Broker struct {
	Address string         // HOST:PORT,…, with or without kafka://
	Config  *config.Config // may be nil
	Environ func(name string) string
}

// Inspect returns the checks of the outbox.
func (d Database) Inspect(ctx context.Context, options outbox.InspectOptions) (checks []outbox.Check, err error) {
	err = d.onOutbox(ctx, func(db pavedroad.DB[pgx.Tx]) (err error) {
		checks, err = outbox.Inspect(ctx, db, options)
		return err
	})
	return checks, err
}

// Fence closes the writes of an old primary.
func (d Database) Fence(ctx context.Context, epoch int64) error {
	return d.onOutbox(ctx, func(db pavedroad.DB[pgx.Tx]) error { return outbox.Fence(ctx, db, epoch) })
}

// KeepUp creates and drops the partitions of the outbox. The report is valid even with an error.
func (d Database) KeepUp(ctx context.Context, options upkeep.Options) (report upkeep.Report, err error) {
	err = d.onPool(ctx, func(pool *pgxpool.Pool) (err error) {
		report, err = upkeep.Run(ctx, pool, d.Schema, options)
		return err
	})
	return report, err
}

// Republish returns the number of events that it has published again.
func (d Database) Republish(ctx context.Context, to Broker, options outbox.RepublishOptions) (events int64, err error) {
	err = to.use(ctx, func(_ *kafka.Client, publisher outbox.Publisher) error {
		return d.onOutbox(ctx, func(db pavedroad.DB[pgx.Tx]) (err error) {
			events, err = outbox.Republish(ctx, db, publisher, options)
			return err
		})
	})
	return events, err
}

// Recover needs a broker's address unless a relay publishes the outbox.
func (d Database) Recover(ctx context.Context, to Broker, options outbox.RecoverOptions) error {
	run := func(publisher outbox.Publisher) error {
		return d.onOutbox(ctx, func(db pavedroad.DB[pgx.Tx]) error { return outbox.Recover(ctx, db, publisher, options) })
	}
	if to.Address == "" {
		return run(nil)
	}
	var slot string // a repeated recovery takes the slot from its record
	//evctl:ignore lint/dual-write no event announces the slot's record, and the next run of outbox partitions writes a missing one
	err := to.use(ctx, func(client *kafka.Client, publisher outbox.Publisher) error {
		confirm := options.Confirm
		options.Confirm = func(plan outbox.Plan) error {
			for _, topic := range plan.Topics {
				if err := client.CheckWrite(ctx, topic); err != nil {
					return err
				}
			}
			slot = plan.Slot
			return confirm(plan)
		}
		return run(publisher)
	})
	if err != nil || slot == "" {
		return err
	}
	if err := d.onPool(ctx, func(pool *pgxpool.Pool) error { return upkeep.RememberSlot(ctx, pool, d.Schema, slot) }); err != nil {
		return fmt.Errorf("the recovery has finished, but its slot is not recorded; run evctl outbox partitions, and start the connector: %w", err)
	}
	return nil
}

// ParseRoutes reads the values of --topic. A topic without an aggregate type is that of all other types.
func ParseRoutes(values []string) (topicOf func(aggregateType string) string, err error) {
	if len(values) == 0 {
		return nil, nil
	}
	routes := map[string]string{}
	for _, value := range values {
		aggregateType, topic, hasType := strings.Cut(value, "=")
		if !hasType {
			aggregateType, topic = "", value
		}
		if topic == "" || routes[aggregateType] != "" {
			return nil, usage.Errorf("want TOPIC, or AGGREGATETYPE=TOPIC once for each type", "invalid value %q for --topic", value)
		}
		routes[aggregateType] = topic
	}
	return func(aggregateType string) string { return cmp.Or(routes[aggregateType], routes[""]) }, nil
}

func (d Database) onOutbox(ctx context.Context, do func(pavedroad.DB[pgx.Tx]) error) error {
	return d.onPool(ctx, func(pool *pgxpool.Pool) error { return do(pavedroad.FromPGX(pool).InSchema(d.Schema)) })
}

// onPool marks the errors that are the caller's mistake.
func (d Database) onPool(ctx context.Context, do func(*pgxpool.Pool) error) error {
	if d.URL == "" {
		return usage.Errorf("--database postgres://USER@HOST:5432/DATABASE", "the database is not named")
	}
	pool, err := d.open(ctx)
	if err != nil {
		return err
	}
	defer pool.Close()
	err = do(pool)
	switch server, _ := errors.AsType[*pgconn.PgError](err); {
	case server != nil && slices.Contains([]string{"3D000", "28000", "28P01"}, server.Code): // no such database, or no login
		return usage.Wrap(err, "check the database's name, the user and the password")
	case server != nil && server.Code == "42501":
		return usage.Wrap(err, "repeat with a role that has the right: fence, recover and partitions need the owner of the tables, and a slot needs REPLICATION")
	case errors.Is(err, outbox.ErrPruned):
		return usage.Wrap(err, "give a later --from (with --skip in an unfinished recovery), if the topics have the events before it; --allow-pruned publishes what is left")
	case errors.Is(err, outbox.ErrNoTopic):
		return usage.Wrap(err, "add --topic AGGREGATETYPE=TOPIC, as the connector routes the rows")
	case errors.Is(err, outbox.ErrRefused):
		return usage.Wrap(err, "nothing was changed; --help lists the flags")
	default:
		return err
	}
}

// use tries the connection and the login before do changes anything.
func (b Broker) use(ctx context.Context, do func(*kafka.Client, outbox.Publisher) error) error {
	address := strings.TrimSuffix(strings.TrimPrefix(b.Address, "kafka://"), "/")
	if address == "" || strings.ContainsAny(address, "/@") {
		return usage.Errorf("each event names its topic; for a login, set "+kafka.EnvUser+" and "+kafka.EnvPassword, "want --brokers HOST:PORT,HOST:PORT")
	}
	client, err := topics.Topic{Brokers: strings.Split(address, ","), Environ: b.Environ}.Dial(b.Config)
	if err != nil {
		return err
	}
	defer client.Close()
	if _, err := client.Brokers(ctx); err != nil {
		return err
	}
	publisher, err := franz.NewPublisher(append(client.Options(), kafka.AnySize()...)...)
	if err != nil {
		return err
	}
	defer publisher.Close()
	return do(client, publisher)
}
