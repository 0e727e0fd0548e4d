const assert = require("node:assert/strict");
const { test } = require("node:test");
const { VALID, INVALID, start, verdictOf } = require("./fixture.js");

/** @typedef {{topic: string, messages: {key?: string, value: string | Buffer}[]}} TopicMessages */

/** Lists the calls that reach it. Like Confluent's producer, it has private fields and is its own transaction. */
class RecordingProducer {
  /** @type {string[]} */
  #calls = [];

  calls() {
    return this.#calls;
  }
  /** @param {TopicMessages} record */
  async send({ messages }) {
    return this.#calls.push(...messages.map(({ value }) => String(value)));
  }
  /** @param {{topicMessages: TopicMessages[]}} batch */
  async sendBatch({ topicMessages }) {
    await Promise.all(topicMessages.map((record) => this.send(record)));
  }
  async transaction() {
    return this;
  }
  async commit() {
    this.#calls.push("commit");
  }
  async disconnect() {
    this.#calls.push("disconnect");
  }
}

/** @param {(string | Buffer)[]} values */
function orders(...values) {
  return { topic: "orders", messages: values.map((value) => ({ value })) };
}

test("nothing of a call is sent if one record is invalid", async (t) => {
  const { validator } = await start(t);
  const producer = validator.wrap(new RecordingProducer());
  for (const sender of [producer, await producer.transaction()]) {
    assert.equal(await verdictOf(sender.send(orders(VALID, INVALID))), "InvalidRecordError");
    assert.equal(await verdictOf(sender.sendBatch({ topicMessages: [orders(VALID), orders(INVALID, INVALID)] })), "InvalidRecordError");
  }
  assert.equal(await producer.send(orders(VALID)), 1);
  assert.deepEqual(producer.calls(), [VALID]);
});

test("numbers and booleans in keys and headers are text, as in kafkajs", async (t) => {
  const { validator } = await start(t);
  const message = /** @type {any} */ ({ key: 7, value: VALID, headers: { attempt: 1, flags: [true, 2n] } });
  await validator.wrap(new RecordingProducer()).send({ topic: "orders", messages: [message] });
  assert.equal(validator.counts.valid, 1);
});

test("calls that are not awaited keep their order and their bytes", async (t) => {
  const { validator } = await start(t);
  const producer = validator.wrap(new RecordingProducer());
  const transaction = await producer.transaction();
  const many = Array.from({ length: 50 }, (_, amount) => JSON.stringify({ amount }));
  const reused = Buffer.from(VALID);
  const record = orders(reused);
  const calls = [
    transaction.sendBatch({ topicMessages: [orders(...many)] }),
    verdictOf(transaction.send(orders(INVALID))),
    transaction.send(record),
    transaction.commit(),
    producer.disconnect(),
  ];
  reused.fill(0);
  record.messages.push({ value: INVALID });
  await Promise.all(calls);
  assert.deepEqual(producer.calls(), [...many, VALID, "commit", "disconnect"]);
});

test("a record without a verdict is not sent", async (t) => {
  const { validator, hang } = await start(t, { timeoutMs: 50 });
  const producer = validator.wrap(new RecordingProducer());
  await hang();
  assert.equal(await verdictOf(producer.send(orders(VALID))), "NoVerdictError");
  assert.deepEqual(producer.calls(), []);
});

test("observing sends at once, although the child hangs", async (t) => {
  const { validator, hang, signal } = await start(t, { mode: "observe", onResult() {} });
  const producer = validator.wrap(new RecordingProducer());
  await hang();
  const sent = producer.send(orders(INVALID));
  assert.deepEqual(producer.calls(), [INVALID]);
  await sent;
  signal("SIGCONT");
  await validator.close();
  assert.equal(validator.counts.observed, 1);
});
