package rules

// outboxByStore is the part of a rule's page that says how to build an outbox on each kind of store.
const outboxByStore = `
- SQL: insert the event into an outbox table in the transaction of the write. A relay publishes each row, and then deletes it.
  For Go and PostgreSQL, [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) does this.
- MongoDB: write the document and an outbox document in one ` + "`WithTransaction`" + `, which needs a replica set.
  Publish from a change stream on the outbox collection, and save its resume token after each publish.
  Lint cannot prove such a relay, so the change that adds it gets the warning lint/undecided.
- DynamoDB: put the item and an outbox item in one ` + "`TransactWriteItems`" + `. Publish from DynamoDB Streams.
`
