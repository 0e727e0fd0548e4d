/** @import { Violation } from "@evctl/validator" */
const { inspect } = require("node:util");

class InvalidRecordError extends Error {
  name = "InvalidRecordError";

  /** @param {string} topic @param {Violation[]} violations */
  constructor(topic, violations) {
    const causes = violations.map(({ rule, message }) => `${message} [${rule}]`);
    super(`invalid record${topic && ` for topic ${topic}`}: ${causes.join("; ")}`);
    this.topic = topic;
    this.rule = violations[0].rule;
    this.field = violations[0].field;
    this.violations = violations;
  }
}

class NoVerdictError extends Error {
  name = "NoVerdictError";
}

class StartupError extends Error {
  name = "StartupError";
}

/** @param {unknown} thrown */
function messageOf(thrown) {
  return thrown instanceof Error ? thrown.message : inspect(thrown);
}

module.exports = { InvalidRecordError, NoVerdictError, StartupError, messageOf };
