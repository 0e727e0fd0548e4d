// A producer that was written against release 0.6. Do not adapt it to a later release.

import { InvalidRecordError, StartupError, Validator } from "@evctl/validator";

function shipped(validator, boxes) {
  return validator.envelope({
    eventType: "order.shipped",
    schemaVersion: 1,
    aggregateType: "order",
    aggregateId: "o_1",
    aggregateVersion: 1,
    producer: "shop",
    correlationId: "r_1",
    payload: { boxes },
  });
}

async function send(validator, topic, value) {
  const producer = validator.wrap({ send: async ({ messages }) => console.log(value.equals(messages[0].value) ? "valid" : "changed") });
  try {
    await producer.send({ topic, messages: [{ key: "o_1", value }] });
  } catch (error) {
    if (!(error instanceof InvalidRecordError)) throw error;
    console.log(error.rule, error.violations[0].field);
  }
}

const enforcing = await Validator.start({ bundle: "contracts.zip", topics: { refunds: "Refund" }, unchecked: ["logs.*"], requireAll: true, timeoutMs: 60000 });
await send(enforcing, "orders", shipped(enforcing, 1));
await send(enforcing, "orders", shipped(enforcing, -1));
await send(enforcing, "refunds", Buffer.from("\x48019b76da-a800-7000-8000-000000000001"));
await send(enforcing, "refunds", Buffer.from("\x04no"));
await send(enforcing, "logs.web", Buffer.from("hello"));
await send(enforcing, "audit.logins", Buffer.from("hello"));
await send(enforcing, "shipments", Buffer.from("{}"));
await enforcing.close();

let onResult;
const reported = new Promise((resolve) => {
  onResult = resolve;
});
const observing = await Validator.start({ bundle: "contracts.zip", mode: "observe", timeoutMs: 60000, queueSize: 10, onResult });
await observing.validate("orders", shipped(observing, -1), "o_1", { source: "shop" });
const outcome = await reported;
await observing.close();
console.log(`${outcome.result} ${observing.counts.observed}: ${outcome.topic}`);

try {
  await Validator.start({ bundle: "missing.zip" });
} catch (error) {
  if (!(error instanceof StartupError)) throw error;
  console.log("no start");
}
