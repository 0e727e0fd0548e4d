/** @import { Options, Outcome } from "@evctl/validator" */
const assert = require("node:assert/strict");
const { test } = require("node:test");
const { decodeAnswers, encodeRequest } = require("../lib/frames.js");
const { Validator } = require("../lib/index.js");
const { VALID, INVALID, defaults, start, verdictOf } = require("./fixture.js");

const paid = {
  eventType: "order.paid",
  schemaVersion: 1,
  aggregateType: "order",
  aggregateId: "o_1",
  aggregateVersion: 1,
  producer: "orders",
  correlationId: "c",
  payload: { amount: 1, note: "é" },
};

test("import finds every name", async () => {
  const imported = await import("../lib/index.js");
  for (const name of Object.keys(require("../lib/index.js"))) assert.ok(name in imported, name);
});

test("an invalid record has a rule and a field, whatever the callback does", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const { validator } = await start(t, { onResult: async () => assert.fail("from the callback") });
  await validator.validate("orders", VALID);
  await assert.rejects(validator.validate("orders", Buffer.from(INVALID)), {
    name: "InvalidRecordError",
    rule: "envelope/payload-valid",
    field: "/amount",
  });
  await assert.rejects(validator.validate("orders", /** @type {any} */ ({})), { name: "NoVerdictError", message: /serialize it first/ });
  assert.deepEqual(validator.counts, { valid: 1, refused: 1, observed: 0, unchecked: 1, skipped: 0 });
  assert.equal(warn.mock.callCount(), 1);
});

test("a topic has several subjects, without a real registry", async (t) => {
  for (const registry of ["", "mock://tests"]) {
    const { validator } = await start(t, { registry, topics: { orders: ["order.paid", "order.lost"] } });
    await validator.validate("orders", VALID);
    await validator.validate("orders", '{"reason": "late"}');
    await assert.rejects(validator.validate("orders", INVALID), { field: "/amount" });
  }
});

test("records of unchecked topics pass, and are counted", async (t) => {
  const { validator } = await start(t, { unchecked: ["*"], requireAll: true });
  await validator.validate("audit", "text");
  await validator.validate("cache", null);
  assert.equal(await verdictOf(validator.validate("orders", INVALID)), "InvalidRecordError");
  assert.deepEqual(validator.counts, { valid: 0, refused: 1, observed: 0, unchecked: 2, skipped: 0 });
});

test("built envelopes are valid, and only an omitted key is not checked", async (t) => {
  /** @type {string[][]} */
  const warnings = [];
  const { validator } = await start(t, { onResult: (outcome) => warnings.push(outcome.warnings) });
  const version2 = validator.envelope({ ...paid, writerEpoch: 1, originRegion: "eu-west-1", traceparent: null });
  assert.equal(JSON.parse(String(version2)).schema_ref, "shop/order.paid@1");
  await validator.validate("", version2);
  for (const key of ["o_1", null]) await validator.validate("events", validator.envelope(paid), key);
  assert.deepEqual(warnings, [[], [], ["envelope/record-key"]]);

  const given = JSON.parse(String(validator.envelope({ ...paid, eventId: "id", occurredAt: new Date(0), payload: Uint8Array.of(10) })));
  assert.deepEqual([given.event_id, given.occurred_at, given.payload], ["id", "1970-01-01T00:00:00.000Z", "Cg=="]);
});

test("every form of headers gives the same fields", () => {
  const forms = [
    { a: ["1", Buffer.from("é")], b: undefined },
    [{ a: "1" }, { a: Buffer.from("é") }, { b: null }],
    new Map(Object.entries({ a: ["1", "é"], b: null })).entries(),
  ];
  for (const headers of forms) {
    const frame = encodeRequest("t", "v", "k", /** @type {any} */ (headers));
    assert.deepEqual(decodeAnswers(frame).answers, [["t", "v", "k", "a", "1", "a", "é", "b", ""]]);
    assert.equal(frame.readInt32BE(frame.length - 4), -1);
  }
});

test("frames are decoded wherever the stream is cut, and damage gives a RangeError", () => {
  const stream = Buffer.concat([encodeRequest("a", "é", ""), Buffer.alloc(4), encodeRequest("b", "c", "d")]);
  for (let i = 0; i < stream.length; i++) {
    const first = decodeAnswers(stream.subarray(0, i));
    const second = decodeAnswers(Buffer.concat([first.rest, stream.subarray(i)]));
    assert.deepEqual([...first.answers, ...second.answers], [["a", "é", ""], [], ["b", "c", "d"]]);
    for (const byte of [0, 1, 0x7f, 0xff]) {
      try {
        decodeAnswers(Buffer.from(stream).fill(byte, i, i + 1));
      } catch (error) {
        assert.ok(error instanceof RangeError);
      }
    }
  }
});

test("start-up names what is wrong", async () => {
  /** @type {[Options, RegExp][]} */
  const cases = [
    [{ bundle: "absent.zip" }, /absent\.zip/],
    [{ bundle: __filename, mode: "observe" }, /validator\.test\.js/],
    [{ binary: "absent-evctl" }, /absent-evctl/],
    [{ bundle: undefined }, /"registry" or both/],
    [{ unchecked: /** @type {any} */ ("audit.*") }, /array of topics/],
    [{ topics: { orders: "order.piad" }, requireAll: true }, /order\.piad/],
    [{ topics: { orders: "order.piad" }, requireAll: true, mode: "observe" }, /order\.piad/],
    [{ mode: /** @type {any} */ ("watch") }, /"observe"/],
    [{ timeoutMs: 0 }, /timeoutMs/],
  ];
  for (const [options, message] of cases)
    await assert.rejects(Validator.start({ ...defaults, ...options }), { name: "StartupError", message });
});

test("observing copies the record, and counts what a full queue skips", async (t) => {
  /** @type {Outcome[]} */
  const outcomes = [];
  const { validator, hang, signal } = await start(t, { mode: "observe", queueSize: 2, onResult: (outcome) => outcomes.push(outcome) });
  await hang();
  const reused = Buffer.from(VALID);
  for (const value of [Buffer.alloc(33 << 20), reused, INVALID, VALID]) await validator.validate("orders", value);
  reused.fill(0);
  signal("SIGCONT");
  await validator.close();
  assert.deepEqual(
    outcomes.map(({ result }) => result),
    ["skipped", "skipped", "valid", "observed"],
  );
  assert.equal(outcomes[3].error?.name, "InvalidRecordError");
});

test("observing without a callback logs at a limited rate, without values or unchecked topics", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const { validator } = await start(t, { mode: "observe", unchecked: ["*"] });
  await validator.validate("audit", "text");
  for (const value of [VALID, INVALID, INVALID]) await validator.validate("orders", value);
  await validator.close();
  assert.equal(warn.mock.callCount(), 1);
  const [line] = warn.mock.calls[0].arguments;
  assert.equal(line, 'evctl: observed (1 so far): a record of topic "orders" is invalid at "/amount" [envelope/payload-valid]');
});

test("observing with a registry starts although the child fails", async (t) => {
  const { validator } = await start(
    t,
    { bundle: undefined, registry: "http://127.0.0.1:1", mode: "observe", timeoutMs: 50, onResult() {} },
    "exit 1",
  );
  assert.equal(await verdictOf(validator.validate("orders", VALID)), "valid");
  await validator.close();
  assert.equal(validator.counts.unchecked, 1);
});
