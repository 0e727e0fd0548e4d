/** @import { Options, Outcome } from "@evctl/validator" */
const { InvalidRecordError, messageOf } = require("./errors.js");

const LOG_INTERVAL_MS = 60_000;

/** Counts outcomes, and passes them to the callback or the log. It never throws. */
class Reporter {
  counts = { valid: 0, refused: 0, observed: 0, unchecked: 0, skipped: 0 };
  #onResult;
  #logsOutcomes;
  /** The earliest time of the next line of each kind. @type {Map<string, number>} */
  #quietUntil = new Map();

  /** @param {Options} options */
  constructor({ onResult, mode }) {
    this.#onResult = onResult;
    this.#logsOutcomes = mode === "observe" && !onResult;
  }

  /** @param {Outcome} outcome */
  report(outcome) {
    const { result, error } = outcome;
    this.counts[result]++;
    if (this.#onResult) this.#notify(outcome);
    if (this.#logsOutcomes && (error || result === "skipped")) {
      this.#log(result, `${result} (${this.counts[result]} so far): ${error ? withoutValues(error) : "the queue is full"}`);
    }
  }

  /** @param {Outcome} outcome */
  async #notify(outcome) {
    try {
      await this.#onResult?.(outcome);
    } catch (error) {
      this.#log("callback", `onResult failed: ${withoutValues(error)}`);
    }
  }

  /** @param {string} kind @param {string} line */
  #log(kind, line) {
    const now = performance.now();
    if (now < (this.#quietUntil.get(kind) ?? 0)) return;
    this.#quietUntil.set(kind, now + LOG_INTERVAL_MS);
    console.warn(`evctl: ${line}`);
  }
}

/** A violation's message may quote the record, so the log has only the rule and the field. @param {unknown} error */
function withoutValues(error) {
  if (!(error instanceof InvalidRecordError)) return messageOf(error);
  return `a record of topic "${error.topic}" is invalid at ${JSON.stringify(error.field)} [${error.rule}]`;
}

module.exports = { Reporter };
