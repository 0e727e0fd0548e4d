/** @import { ChildProcess } from "node:child_process" */
/** @import { Socket } from "node:net" */
const { spawn } = require("node:child_process");
const { messageOf } = require("./errors.js");
const { decodeAnswers } = require("./frames.js");

const STARTUP_MS = 30_000;
const EXIT_MS = 1_000;

/** A child that hangs does not notice that its input ends, so Node kills these on exit. @type {Set<ChildProcess>} */
const running = new Set();

function killRunning() {
  for (const child of running) child.kill("SIGKILL");
}

/**
 * @typedef {object} Listener
 * @property {(registry: string) => void} ready
 * @property {(answers: string[][]) => void} answered
 * @property {(cause: string) => void} failed Called at most once, and last.
 */

/** One run of `evctl serve --stdio`. It keeps the event loop alive only while it stops. */
class Child {
  ready = false;
  #process;
  #exited;
  #startup;
  /** @type {Listener | undefined} */
  #listener;
  /** @type {Buffer} */
  #unread = Buffer.alloc(0);

  /** @param {string} binary @param {string[]} args @param {Listener} listener */
  constructor(binary, args, listener) {
    const child = spawn(binary, args, { stdio: ["pipe", "pipe", "inherit"], windowsHide: true });
    this.#process = child;
    this.#listener = listener;
    this.#startup = setTimeout(() => this.fail(`evctl was not ready within ${STARTUP_MS} ms`), STARTUP_MS).unref();
    this.#exited = new Promise((resolve) => child.on("close", resolve));
    child.on("error", (error) => this.fail(`cannot run ${binary}: ${error.message}`));
    child.on("close", (status, signal) => {
      running.delete(child);
      if (running.size === 0) process.off("exit", killRunning);
      this.fail(`${binary} ended with ${signal ?? `status ${status}`}`);
    });
    if (running.size === 0) process.on("exit", killRunning);
    running.add(child);
    child.unref();
    // The pipes are missing if Node ran out of file descriptors.
    for (const pipe of [child.stdin, child.stdout]) {
      pipe?.on("error", () => child.kill("SIGKILL"));
      /** @type {Socket | undefined} */ (pipe)?.unref();
    }
    child.stdout?.on("data", (chunk) => this.#read(chunk));
  }

  /** @param {Buffer} frame @param {boolean} gather Joins the frames of this tick in one system call. */
  write(frame, gather) {
    const input = this.#process.stdin;
    if (gather && !input.writableCorked) {
      input.cork();
      process.nextTick(() => input.uncork());
    }
    input.write(frame);
  }

  /** Kills the process, and drops any answers that still arrive. @param {string} cause */
  fail(cause) {
    const listener = this.#listener;
    this.#listener = undefined;
    clearTimeout(this.#startup);
    if (this.#process.pid) this.#process.kill("SIGKILL");
    this.#process.stdin?.destroy();
    this.#process.stdout?.destroy();
    listener?.failed(cause);
  }

  /** Ends the process, and waits for its exit. */
  async stop() {
    this.#listener = undefined;
    this.#process.ref();
    this.#process.stdin?.end();
    const timer = setTimeout(() => this.fail("evctl did not exit"), this.ready ? EXIT_MS : 0);
    await this.#exited;
    clearTimeout(timer);
  }

  /** @param {Buffer} chunk */
  #read(chunk) {
    let decoded;
    try {
      decoded = decodeAnswers(this.#unread.length > 0 ? Buffer.concat([this.#unread, chunk]) : chunk);
    } catch (error) {
      return this.fail(`the output of ${this.#process.spawnfile} is not evctl's protocol: ${messageOf(error)}`);
    }
    const { answers, rest } = decoded;
    this.#unread = rest;
    const greeting = this.ready ? undefined : answers.shift();
    if (greeting) this.#greet(greeting);
    if (answers.length > 0) this.#listener?.answered(answers);
  }

  /** @param {string[]} greeting */
  #greet([kind, text]) {
    if (kind !== "ready") return this.fail(text ?? "evctl sent no greeting");
    clearTimeout(this.#startup);
    this.ready = true;
    this.#listener?.ready(text);
  }
}

module.exports = { Child };
