const assert = require("node:assert/strict");
const { execFileSync, spawn, spawnSync } = require("node:child_process");
const { once } = require("node:events");
const { closeSync, openSync, writeSync } = require("node:fs");
const { test } = require("node:test");
const { VALID, INVALID, defaults, recordingBinary, start, verdictOf } = require("./fixture.js");

/** The command of a child that is ready, and then runs the rest. @param {string} rest */
const readyThen = (rest) => String.raw`printf '\0\0\0\16\0\0\0\5ready\0\0\0\1r'; ${rest}`;

/** Returns the arguments of a Node process that runs the body with a validator. @param {string} binary @param {string} body */
function program(binary, body) {
  const library = JSON.stringify(require.resolve("../lib/index.js"));
  return ["-e", `require(${library}).Validator.start(${JSON.stringify({ ...defaults, binary })}).then(async (validator) => {${body}})`];
}

/** Stops the clock, and returns a function that advances it. @param {import("node:test").TestContext} t */
function mockClock(t) {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const keepAlive = setInterval(() => {}, 1_000); // a mocked timer lets Node exit
  t.after(() => clearInterval(keepAlive));
  return (/** @type {number} */ ms) => {
    now += ms;
    t.mock.timers.tick(ms);
    return new Promise(setImmediate);
  };
}

/** @param {number[]} pids */
function assertGone(pids) {
  for (const pid of pids) assert.throws(() => process.kill(pid, 0), { code: "ESRCH" });
}

test("records in flight get their own verdicts from the next child", async (t) => {
  const { validator, signal, pids } = await start(t);
  const values = Array.from({ length: 900 }, (_, i) => (i % 3 ? VALID : INVALID));
  for (let round = 0; round < 3; round++) {
    const verdicts = values.map((value) => verdictOf(validator.validate("orders", value)));
    await verdicts[0];
    signal("SIGKILL");
    assert.deepEqual(
      await Promise.all(verdicts),
      values.map((value) => (value === VALID ? "valid" : "InvalidRecordError")),
    );
    await validator.validate("orders", VALID);
  }
  await validator.close();
  assert.equal(pids().length, 4);
  assertGone(pids());
  assert.equal(await verdictOf(validator.validate("orders", VALID)), "NoVerdictError");
});

test("a child that stops reading gives no verdict, and is replaced", async (t) => {
  const { validator, hang, pids } = await start(t, { timeoutMs: 300 });
  await hang();
  const large = JSON.stringify({ amount: 1, note: "n".repeat(900_000) });
  await assert.rejects(validator.validate("orders", large), { name: "NoVerdictError", message: /300 ms/ });
  let verdict;
  do verdict = await verdictOf(validator.validate("orders", INVALID));
  while (verdict === "NoVerdictError");
  assert.equal(verdict, "InvalidRecordError");
  assertGone(pids().slice(0, 1));
});

test("in a backlog, the wait counts from the child's last answer", { timeout: 60_000 }, async (t) => {
  const relay = `mkfifo "$0.answers"; ${readyThen('exec cat "$0.answers"')}`;
  const { validator, binary } = await start(t, { timeoutMs: 1_000 }, relay);
  const answers = openSync(`${binary}.answers`, "w");
  t.after(() => closeSync(answers));
  const advance = mockClock(t);
  const [first, second, last] = Array.from({ length: 3 }, () => verdictOf(validator.validate("orders", VALID)));
  for (const verdict of [first, second]) {
    await advance(999);
    writeSync(answers, Buffer.alloc(4)); // an empty answer means valid
    assert.equal(await verdict, "valid");
  }
  await advance(1_000);
  assert.equal(await last, "NoVerdictError");
  t.mock.timers.reset();
});

test("a record that ends two children is not asked again", async (t) => {
  const { validator, pids } = await start(t, {}, readyThen("head -c 1 >/dev/null; exit 3"));
  await assert.rejects(validator.validate("orders", VALID), { name: "NoVerdictError", message: /status 3/ });
  assert.equal(pids().length, 2);
});

test("an unknown answer is no verdict", async (t) => {
  const { validator } = await start(t, {}, readyThen(String.raw`head -c 1 >/dev/null; printf '\0\0\0\7\0\0\0\3new'; exec cat >/dev/null`));
  await assert.rejects(validator.validate("orders", VALID), { name: "NoVerdictError", message: /"new"/ });
});

test("close kills a child that hangs", async (t) => {
  const { validator, hang, pids } = await start(t);
  await hang();
  await validator.close();
  assertGone(pids());
});

test("Node waits for a verdict, and exits without close", () => {
  const body = `await validator.validate("orders", '${VALID}'); console.log("checked");`;
  const output = execFileSync(process.execPath, program(recordingBinary().binary, body), { encoding: "utf8", timeout: 60_000 });
  assert.equal(output, "checked\n");
});

test("a child that hangs does not outlive Node", () => {
  const { binary } = recordingBinary();
  const body = `process.kill(Number(fs.readFileSync("${binary}.pids")), "SIGSTOP");`;
  // The child inherits standard error, so spawnSync returns only after the child has ended.
  const { error, status } = spawnSync(process.execPath, program(binary, body), { timeout: 60_000 });
  assert.deepEqual([error, status], [undefined, 0]);
});

test("the same child validates after Ctrl-C", async () => {
  const { binary, pids } = recordingBinary();
  const body = `
    const working = setInterval(() => {}, 1000);
    process.on("SIGINT", () => validator.validate("orders", '${VALID}').then(() => clearInterval(working)));
    console.log("ready");`;
  const node = spawn(process.execPath, program(binary, body), { detached: true, stdio: ["ignore", "pipe", "inherit"] });
  await once(node.stdout, "data");
  process.kill(-Number(node.pid), "SIGINT");
  assert.deepEqual(await once(node, "exit"), [0, null]);
  assert.equal(pids().length, 1);
});

test("a missing binary names the file to install", () => {
  const env = { ...process.env, EVCTL_BINARY: "", NODE_PATH: "" };
  const { stderr } = spawnSync(process.execPath, program("", ""), { env, encoding: "utf8" });
  assert.match(stderr, /StartupError: .*npm install --save-optional \.\/evctl_0\.0\.0_\w+\.npm\.tgz/);
});
