/** @import { Bytes, EnvelopeFields, Headers, Options, Outcome, Producer, Violation } from "@evctl/validator" */
const { commandOf } = require("./command.js");
const { buildEnvelope } = require("./envelope.js");
const { InvalidRecordError, NoVerdictError, StartupError, messageOf } = require("./errors.js");
const { encodeRequest } = require("./frames.js");
const { enforcingGuard, observingGuard, wrapProducer } = require("./producer.js");
const { Reporter } = require("./reporter.js");
const { Supervisor } = require("./supervisor.js");

const MAX_QUEUE_BYTES = 32 << 20;
const MAX_TIMER_MS = 2 ** 31 - 1;
const OBSERVING_GRACE_MS = 2_000;

/** index.d.ts documents the public members. */
class Validator {
  #observing;
  #reporter;
  #supervisor;
  /** What the observing queue can still take. */
  #room;
  /** @type {Promise<void> | undefined} */
  #closing;

  /** @param {Options} options */
  static async start(options) {
    const validator = new Validator(options);
    const started = validator.#supervisor.start();
    if (validator.#observing && !options.bundle && !options.requireAll) return validator;
    const keepAlive = setTimeout(() => {}, MAX_TIMER_MS);
    const failure = await started;
    clearTimeout(keepAlive);
    if (failure === undefined) return validator;
    await validator.close();
    throw new StartupError(`the validator did not start: ${failure}`);
  }

  /** @param {Options} options */
  constructor(options) {
    const { bundle, registry, unchecked = [], mode = "enforce", timeoutMs = 5_000, queueSize = 10_000 } = options ?? {};
    if (!bundle && !registry) throw new StartupError('set the option "bundle", "registry" or both');
    if (!Array.isArray(unchecked)) throw new StartupError('unchecked must be an array of topics, such as ["*"]');
    if (mode !== "enforce" && mode !== "observe") throw new StartupError(`mode is "${mode}"; set "enforce" or "observe"`);
    for (const [name, number] of Object.entries({ timeoutMs, queueSize })) {
      const inRange = typeof number === "number" && number >= 1 && number <= MAX_TIMER_MS;
      if (!inRange) throw new StartupError(`${name} must be a number from 1 to ${MAX_TIMER_MS}`);
    }
    this.#observing = mode === "observe";
    this.#reporter = new Reporter(options);
    this.#supervisor = new Supervisor(commandOf(options), timeoutMs);
    this.#room = { records: queueSize, bytes: MAX_QUEUE_BYTES };
  }

  get counts() {
    return { ...this.#reporter.counts };
  }

  /** @param {string | undefined} topic @param {Bytes | null} value @param {Bytes | null} [key] @param {Headers | null} [headers] */
  async validate(topic, value, key, headers) {
    topic ??= "";
    let frame;
    try {
      frame = encodeRequest(topic, value, key, headers);
    } catch (error) {
      return this.#conclude(topic, ["error", messageOf(error)]);
    }
    if (this.#observing) this.#observe(topic, frame);
    else this.#conclude(topic, await this.#supervisor.ask(frame));
  }

  /** @template {Producer} P @param {P} producer @returns {P} */
  wrap(producer) {
    if (typeof producer?.send !== "function")
      throw new TypeError("wrap needs a producer with the method send; for produce, call validate first");
    return wrapProducer(producer, this.#observing ? observingGuard(this) : enforcingGuard(this));
  }

  /** @param {EnvelopeFields} fields */
  envelope(fields) {
    return buildEnvelope(fields, this.#supervisor.registry);
  }

  close() {
    this.#closing ??= this.#supervisor.close(this.#observing ? OBSERVING_GRACE_MS : MAX_TIMER_MS);
    return this.#closing;
  }

  /** @param {string} topic @param {Buffer} frame */
  async #observe(topic, frame) {
    const room = this.#room;
    if (room.records < 1 || room.bytes < frame.length) return this.#reporter.report({ topic, result: "skipped", warnings: [] });
    room.records--;
    room.bytes -= frame.length;
    const answer = await this.#supervisor.ask(frame);
    room.records++;
    room.bytes += frame.length;
    this.#conclude(topic, answer);
  }

  /** @param {string} topic @param {string[]} answer */
  #conclude(topic, answer) {
    const outcome = outcomeOf(topic, answer, this.#observing);
    const { error } = outcome;
    this.#reporter.report(outcome);
    if (error && !this.#observing) throw error;
  }
}

/** @param {string} topic @param {string[]} answer @param {boolean} observing @returns {Outcome} */
function outcomeOf(topic, answer, observing) {
  const kind = answer[0];
  const violations = [];
  for (let i = 1; i + 2 < answer.length; i += 3) violations.push({ rule: answer[i], field: answer[i + 1], message: answer[i + 2] });
  if (kind === "warning" && violations.some(isExempt)) return { topic, result: "unchecked", warnings: [] };
  if (answer.length === 0 || kind === "warning") return { topic, result: "valid", warnings: violations.map(({ rule }) => rule) };
  if (kind === "invalid" && violations.length > 0) {
    return { topic, result: observing ? "observed" : "refused", error: new InvalidRecordError(topic, violations), warnings: [] };
  }
  const cause = kind === "error" ? answer[1] : `evctl gave the unknown answer "${kind}"`;
  return { topic, result: "unchecked", error: new NoVerdictError(`the record was not checked: ${cause}`), warnings: [] };
}

/** Whether the warning marks a dead letter or a record of an unchecked topic, which pass without a check. @param {Violation} warning */
function isExempt({ rule, field, message }) {
  return rule === "envelope/payload-unchecked" && !field && !message;
}

module.exports = { Validator };
