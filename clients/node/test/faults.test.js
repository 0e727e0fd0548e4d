const assert = require("node:assert/strict");
const { execFileSync, spawn, spawnSync } = require("node:child_process");
const { once } = require("node:events");
const { test } = require("node:test");
const { VALID, INVALID, defaults, recordingBinary, start, verdictOf } = require("./fixture.js");

/** The command of a child that is ready, and then runs the rest. @param {string} rest */
const readyThen = (rest) => String.raw`printf '\0\0\0\16\0\0\0\5ready\0\0\0\1r'; ${rest}`;

/** Returns the arguments of a Node process that runs the body with a validator. @param {string} binary @param {string} body */
function program(binary, body) {
  const library = JSON.stringify(require.resolve("../lib/index.js"));
  return ["-e", `require(${library}).Validator.start(${JSON.stringify({ ...defaults, binary })}).then(async (validator) => {${body}})`];
}

/** @param {number[]} pids */
function assertGone(pids) {
  for (const pid of pids) assert.throws(() => process.kill(pid, 0), { code: "ESRCH" });
}

test("records in flight get their own verdicts from the next child", async (t) => {
  const { validator, signal, pids } = await start(t, { timeoutMs: 60_000 });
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

test("a backlog does not time out while the child answers", async (t) => {
  const answers = String.raw`for i in $(seq 15); do sleep 0.1; printf '\0\0\0\0'; done; exec cat >/dev/null`;
  const { validator, pids } = await start(t, { timeoutMs: 1_200 }, readyThen(`head -c 1 >/dev/null; ${answers}`));
  await Promise.all(Array.from({ length: 15 }, () => validator.validate("orders", VALID)));
  assert.equal(pids().length, 1);
});

test("a record that ends two children is not asked again", async (t) => {
  const { validator, pids } = await start(t, { timeoutMs: 60_000 }, readyThen("head -c 1 >/dev/null; exit 3"));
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
