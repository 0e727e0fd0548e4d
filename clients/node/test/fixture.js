// A bundle with two subjects, and validators whose child processes a test can signal. EVCTL_BINARY names evctl.

/** @import { TestContext } from "node:test" */
/** @import { Options } from "@evctl/validator" */
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { setTimeout } = require("node:timers/promises");
const { Validator } = require("../lib/index.js");

const evctl = process.env.EVCTL_BINARY;
if (!evctl) throw new Error("set EVCTL_BINARY to the absolute path of evctl");

const folder = fs.mkdtempSync(join(tmpdir(), "evctl-node-"));
process.on("exit", () => fs.rmSync(folder, { recursive: true }));

const schema = { type: "object", properties: { amount: { type: "integer" }, note: { type: "string" } }, required: ["amount"] };
fs.mkdirSync(join(folder, "schemas/shop/order.paid"), { recursive: true });
fs.writeFileSync(join(folder, "schemas/shop/order.paid/1.json"), JSON.stringify(schema));
fs.mkdirSync(join(folder, "schemas/shop/order.lost"));
fs.writeFileSync(
  join(folder, "schemas/shop/order.lost/1.json"),
  '{"type": "object", "properties": {"reason": {}}, "required": ["reason"]}',
);
fs.writeFileSync(join(folder, "evctl.yaml"), "version: 1\nregistry: {name: shop, dir: schemas}\n");
execFileSync(evctl, ["bundle", "-o", "contracts.zip"], { cwd: folder, stdio: "pipe" });

const defaults = { bundle: join(folder, "contracts.zip"), topics: { orders: "order.paid" }, timeoutMs: 60_000 };
const VALID = '{"amount": 1}';
const INVALID = '{"amount": "one"}';

/** Writes a script that records its process id, and then runs the command. */
function recordingBinary(command = `exec "${evctl}" "$@"`) {
  const binary = join(fs.mkdtempSync(join(folder, "child-")), "evctl");
  fs.writeFileSync(binary, `#!/bin/sh\necho $$ >>"$0.pids"\n${command}\n`, { mode: 0o755 });
  const pids = () => fs.readFileSync(`${binary}.pids`, "utf8").trim().split("\n").map(Number);
  /** @param {NodeJS.Signals} name */
  const signal = (name) => process.kill(pids().slice(-1)[0], name);
  return { binary, pids, signal, hang: () => hang(pids().slice(-1)[0]) };
}

/** Stops a process. Its threads run until the signal is delivered, so this waits where Linux shows the state. @param {number} pid */
async function hang(pid) {
  process.kill(pid, "SIGSTOP");
  while (process.platform === "linux" && !fs.readFileSync(`/proc/${pid}/stat`, "utf8").includes(") T ")) await setTimeout(1);
}

/** @param {TestContext} t @param {Options} [options] @param {string} [command] */
async function start(t, options, command) {
  const child = recordingBinary(command);
  const validator = await Validator.start({ ...defaults, binary: child.binary, ...options });
  t.after(() => validator.close());
  return { validator, ...child };
}

/** Returns "valid", or the name of the error. @param {Promise<unknown>} attempt */
function verdictOf(attempt) {
  return attempt.then(
    () => "valid",
    (error) => error.name,
  );
}

module.exports = { VALID, INVALID, defaults, recordingBinary, start, verdictOf };
