const { Child } = require("./child.js");
const { packagedBinary } = require("./command.js");
const { messageOf } = require("./errors.js");

const FIRST_BACKOFF_MS = 50;
const LAST_BACKOFF_MS = 5_000;
const MAX_ATTEMPTS = 2;

/** @typedef {{frame: Buffer, deadline: number, attempts: number, answer: (fields: string[]) => void}} Request */

/**
 * Gives each request one answer by its deadline, and replaces a child that dies or hangs.
 * A ready child has been sent exactly the queue, in order, so a request leaves the queue unanswered only when no child is ready.
 */
class Supervisor {
  /** The registry's name. Until a child is ready, it is evctl's default. */
  registry = "events";
  #command;
  #timeoutMs;
  /** @type {Request[]} */
  #queue = [];
  /** @type {Child | undefined} */
  #child;
  /** Fires no later than the oldest deadline. It keeps the event loop alive while a request waits. @type {NodeJS.Timeout | undefined} */
  #watchdog;
  /** Set during a back-off. @type {NodeJS.Timeout | undefined} */
  #pause;
  #backoffMs = FIRST_BACKOFF_MS;
  #lastFailure = "";
  /** No request is late before this time, because a child that answers is working through its backlog. */
  #nextAnswerDue = 0;
  #closed = false;
  /** @type {(failure?: string) => void} */
  #onStart = () => {};
  #onIdle = () => {};
  /** Settles when the last child that was started has exited. @type {Promise<void> | undefined} */
  #stopped;

  /** @param {{binary?: string, args: string[]}} command @param {number} timeoutMs */
  constructor(command, timeoutMs) {
    this.#command = command;
    this.#timeoutMs = timeoutMs;
  }

  /** Starts the first child. @returns {Promise<string | undefined>} The cause, if the child failed. */
  start() {
    return new Promise((resolve) => {
      this.#onStart = resolve;
      this.#launch();
    });
  }

  /** Never rejects: a failure is an answer of the kind `error`. @param {Buffer} frame @returns {Promise<string[]>} */
  ask(frame) {
    return new Promise((answer) => {
      if (this.#closed) return answer(["error", "the validator is closed"]);
      const request = { frame, deadline: performance.now() + this.#timeoutMs, attempts: 0, answer };
      this.#queue.push(request);
      this.#watch();
      if (this.#child?.ready) this.#send(request);
      else this.#launch();
    });
  }

  /** @param {number} graceMs The longest wait for pending answers. */
  async close(graceMs) {
    this.#closed = true;
    const timer = setTimeout(() => this.#abandon(), graceMs);
    await new Promise((resolve) => {
      this.#onIdle = () => resolve(undefined);
      this.#watch();
    });
    clearTimeout(timer);
    clearTimeout(this.#watchdog);
    clearTimeout(this.#pause);
    await (this.#child?.stop() ?? this.#stopped);
  }

  #launch() {
    if (this.#child || this.#pause) return;
    try {
      this.#child = new Child(this.#command.binary || packagedBinary(), this.#command.args, {
        ready: (registry) => this.#ready(registry),
        answered: (answers) => this.#answered(answers),
        failed: (cause) => this.#failed(cause),
      });
    } catch (error) {
      this.#failed(messageOf(error));
    }
  }

  /** @param {Request} request */
  #send(request) {
    request.attempts++;
    this.#child?.write(request.frame, this.#queue.length > 1);
  }

  /** @param {string} registry */
  #ready(registry) {
    this.registry = registry;
    this.#lastFailure = "";
    for (const request of this.#queue) this.#send(request);
    this.#onStart();
  }

  /** @param {string[][]} answers */
  #answered(answers) {
    if (answers.length > this.#queue.length) return this.#child?.fail("evctl sent more answers than it got records");
    this.#backoffMs = FIRST_BACKOFF_MS;
    this.#nextAnswerDue = performance.now() + this.#timeoutMs;
    for (const [i, request] of this.#queue.splice(0, answers.length).entries()) request.answer(answers[i]);
    this.#watch();
  }

  /** @param {string} cause */
  #failed(cause) {
    const child = this.#child;
    this.#child = undefined;
    this.#stopped = child?.stop();
    this.#lastFailure = cause;
    this.#pause = setTimeout(() => {
      this.#pause = undefined;
      if (this.#queue.length > 0) this.#launch();
    }, this.#backoffMs).unref();
    this.#backoffMs = Math.min(2 * this.#backoffMs, LAST_BACKOFF_MS);
    this.#drop((request) => request.attempts >= MAX_ATTEMPTS, cause);
    this.#onStart(cause);
  }

  #watch() {
    if (this.#queue.length === 0) {
      this.#watchdog?.unref();
      return this.#onIdle();
    }
    // setImmediate lets Node first read the answers that arrived while the event loop was blocked.
    this.#watchdog ??= setTimeout(() => setImmediate(() => this.#expire()), this.#dueOf(this.#queue[0]) - performance.now());
    this.#watchdog.ref();
  }

  /** @param {Request} request */
  #dueOf(request) {
    return Math.max(request.deadline, this.#nextAnswerDue);
  }

  #expire() {
    this.#watchdog = undefined;
    const now = performance.now();
    const late = (/** @type {Request} */ request) => this.#dueOf(request) <= now;
    if (this.#child?.ready && this.#queue.some(late)) this.#child.fail("evctl did not answer");
    this.#drop(late, `no answer within ${this.#timeoutMs} ms: ${this.#lastFailure || "evctl is still starting"}`);
  }

  #abandon() {
    const cause = "the validator was closed before evctl answered";
    this.#child?.fail(cause);
    this.#drop(() => true, cause);
  }

  /** @param {(request: Request) => boolean} lost @param {string} cause */
  #drop(lost, cause) {
    for (const request of this.#queue.filter(lost)) request.answer(["error", cause]);
    this.#queue = this.#queue.filter((request) => !lost(request));
    this.#watch();
  }
}

module.exports = { Supervisor };
