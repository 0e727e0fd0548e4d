// Drives the package @evctl/validator for the Go tests: drive.js COMMAND BUNDLE [ARGUMENT]...
// An input line has tab-separated fields: topic, key, value, then name and value of each header.
// Bytes are base64, "-" is null, and the key "?" is unknown.
const { createInterface } = require("node:readline");
const { InvalidRecordError, NoVerdictError, Validator } = require("@evctl/validator");

/** @param {string} field */
function decode(field) {
  return field === "-" ? null : Buffer.from(field, "base64");
}

async function* records() {
  for await (const line of createInterface({ input: process.stdin })) {
    const [topic, key, value, ...rest] = line.split("\t");
    /** @type {Record<string, (Buffer | null)[]>} */
    const headers = {};
    for (let i = 0; i < rest.length; i += 2) headers[rest[i]] = [...(headers[rest[i]] ?? []), decode(rest[i + 1])];
    yield { topic, key: key === "?" ? undefined : decode(key), value: decode(value), headers };
  }
}

/** @param {Promise<unknown>} attempt @param {string} success */
async function print(attempt, success) {
  try {
    await attempt;
    console.log(success);
  } catch (error) {
    if (error instanceof InvalidRecordError) console.log(`invalid ${error.rule} ${error.field}`);
    else if (error instanceof NoVerdictError) console.log("unchecked");
    else throw error;
  }
}

/** @param {string} client @param {string} broker */
function newProducer(client, broker) {
  const confluent = client === "confluent";
  const library = require(confluent ? "@confluentinc/kafka-javascript" : "kafkajs");
  const { Kafka, logLevel } = confluent ? library.KafkaJS : library;
  const config = { brokers: [broker], logLevel: logLevel.NOTHING }; // Both clients log to standard output.
  return new Kafka(confluent ? { kafkaJS: config } : config).producer();
}

/** @type {Record<string, (validator: Validator, ...args: string[]) => Promise<void>>} */
const commands = {
  async verdicts(validator) {
    for await (const { topic, key, value, headers } of records()) await print(validator.validate(topic, value, key, headers), "valid");
  },

  async envelopes(validator) {
    const paid = {
      eventType: "order.paid",
      schemaVersion: 1,
      aggregateType: "order",
      aggregateId: "o_1",
      aggregateVersion: 1,
      producer: "orders",
      correlationId: "c",
      payload: { order_id: 'o_1 "é"', amount_minor: 7, currency: "EUR" },
    };
    const version2 = { ...paid, writerEpoch: 1, originRegion: "eu-west-1" };
    const counted = { ...paid, eventType: "order.counted", payload: Buffer.of(0x0a) };
    for (const fields of [paid, version2, counted]) console.log(validator.envelope(fields).toString("base64"));
  },

  async send(validator, broker, client = "kafkajs") {
    const producer = validator.wrap(newProducer(client, broker));
    await producer.connect();
    for await (const { topic, ...message } of records()) await print(producer.send({ topic, messages: [message] }), "sent");
    await producer.disconnect();
  },

  async repeat(validator, count) {
    for await (const { topic, key, value, headers } of records()) {
      for (let i = Number(count); i > 0; i--) await validator.validate(topic, value, key, headers);
      break;
    }
    process.stdin.destroy();
  },
};

async function main() {
  const [command, bundle, ...args] = process.argv.slice(2);
  const validator = await Validator.start({ bundle, registry: process.env.DRIVER_REGISTRY });
  await commands[command](validator, ...args);
  await validator.close();
}

main();
