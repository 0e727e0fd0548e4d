// The wrapper for the producers of kafkajs and @confluentinc/kafka-javascript. It imports neither client.

/** @import { Bytes, HeaderObject, Validator } from "@evctl/validator" */
/** @typedef {{topic: string, messages: {key?: Bytes | null, value: Bytes | null, headers?: HeaderObject}[]}} TopicMessages */
/** @typedef {(method: string, argument: any, call: (argument: unknown) => unknown) => unknown} Guard */
const { isUint8Array } = require("node:util").types;

/** The methods that send records, and those that must not overtake an earlier send. */
const GUARDED = new Set(["send", "sendBatch", "transaction", "sendOffsets", "commit", "abort", "flush", "disconnect"]);

/** @template {object} P @param {P} producer @param {Guard} guard @returns {P} */
function wrapProducer(producer, guard) {
  return new Proxy(producer, {
    get(target, name) {
      const member = Reflect.get(target, name);
      if (typeof member !== "function" || name === "constructor") return member;
      // Confluent's producer has private fields, so its methods need the producer itself as `this`.
      if (typeof name !== "string" || !GUARDED.has(name)) return member.bind(target);
      return async (/** @type {unknown} */ argument) => {
        const result = await guard(name, argument, (checked) => member.call(target, checked));
        return name === "transaction" ? wrapProducer(/** @type {object} */ (result), guard) : result;
      };
    },
  });
}

/** Makes each call after its verdicts, in the order of the calls. @param {Validator} validator @returns {Guard} */
function enforcingGuard(validator) {
  /** @type {Promise<unknown>} */
  let previous = Promise.resolve();
  return (method, argument, call) => {
    const copy = snapshot(argument, method);
    const verdicts = validateCall(validator, method, copy);
    const turn = Promise.allSettled([previous, verdicts]).then(() => verdicts);
    const result = turn.then(() => call(copy));
    previous = turn.catch(() => {});
    return result;
  };
}

/** Makes each call at once. @param {Validator} validator @returns {Guard} */
function observingGuard(validator) {
  return (method, argument, call) => {
    validateCall(validator, method, argument).catch(() => {}); // The client reports a malformed call.
    return call(argument);
  };
}

/** @param {Validator} validator @param {string} method @param {any} argument */
async function validateCall(validator, method, argument) {
  const verdicts = [];
  for (const { topic, messages } of topicsOf(argument, method)) {
    for (const { key, value, headers } of messages) {
      const verdict = validator.validate(topic, value, key ?? null, headers);
      verdict.catch(() => {}); // A malformed message may end this loop.
      verdicts.push(verdict);
    }
  }
  await Promise.all(verdicts);
}

/** @param {any} argument @param {string} method @returns {TopicMessages[]} */
function topicsOf(argument, method) {
  if (method === "send") return [argument];
  return method === "sendBatch" ? (argument.topicMessages ?? []) : [];
}

/** Copies the records, so that the validated bytes are sent even if the caller reuses an object. @param {any} argument @param {string} method */
function snapshot(argument, method) {
  const topics = topicsOf(argument, method).map((one) => ({ ...one, messages: Array.from(one.messages, copyMessage) }));
  if (method === "send") return topics[0];
  return method === "sendBatch" ? { ...argument, topicMessages: topics } : argument;
}

/** @param {TopicMessages["messages"][number]} message */
function copyMessage(message) {
  const { key, value, headers } = message;
  const copy = { ...message, key: copyBytes(key), value: copyBytes(value) };
  if (headers) copy.headers = Object.fromEntries(Object.entries(headers).map(([name, values]) => [name, copyBytes(values)]));
  return copy;
}

/** @param {any} value @returns {any} */
function copyBytes(value) {
  if (Array.isArray(value)) return value.map(copyBytes);
  return isUint8Array(value) ? Buffer.from(value) : value;
}

module.exports = { wrapProducer, enforcingGuard, observingGuard };
