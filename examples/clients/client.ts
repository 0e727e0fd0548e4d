// Validates Kafka records through `evctl serve`. Needs only Node.js 20.
import { Agent, type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";

export type Bytes = Uint8Array | string | null;
export type Header = [key: string, value: Bytes];
/** A null value is a tombstone. A null key is a record without a key; an undefined key is not checked. */
export type KafkaRecord = { topic: string; value: Bytes; headers?: Header[]; key?: Bytes };
export type Fault = { rule: string; pointer: string; offset: number; message: string };
export type Verdict = { valid: boolean; faults?: Fault[]; more?: number; error?: string };

/** The base of the client's errors. By itself, it means that the server refused the request. */
export class ValidationError extends Error {}

export class InvalidRecord extends ValidationError {
  readonly verdict: Verdict;

  constructor(verdict: Verdict) {
    super(JSON.stringify(verdict));
    this.verdict = verdict;
  }
}

/** The server did not respond, so nothing was checked. The next call connects again. */
export class ServerUnavailable extends ValidationError {}

export class Validator {
  // One connection, so that a retry cannot pick a second one that is closed too.
  private readonly agent = new Agent({ keepAlive: true, maxSockets: 1 });
  private readonly url: URL;
  private readonly socketPath: string | undefined;
  private readonly timeoutMs: number;
  private respondedAt = 0;

  /** The address is unix:PATH or 127.0.0.1:PORT. */
  constructor(address: string, timeoutMs = 5000) {
    this.socketPath = address.match(/^unix:(.+)/)?.[1];
    this.url = new URL(`http://${this.socketPath ? "localhost" : address}/v1/validate/batch`);
    this.timeoutMs = timeoutMs;
  }

  /** Rejects with a ValidationError unless the record is valid. */
  async validate(topic: string, value: Bytes, headers: Header[] = [], key?: Bytes): Promise<void> {
    const [verdict] = await this.validateBatch([{ topic, value, headers, key }]);
    if (!verdict.valid) throw new InvalidRecord(verdict);
  }

  /** Returns the verdicts of at most 1,000 records, in order. */
  async validateBatch(records: KafkaRecord[]): Promise<Verdict[]> {
    const body = JSON.stringify({ records: records.map(encode) });
    const { signal, stop } = this.watchForSilence();
    const [status, response] = await this.post(body, signal)
      .catch(() => this.post(body, signal)) // the server restarted, or closed an idle connection
      .catch((cause: unknown) => {
        throw new ServerUnavailable(`the validation server is unavailable: ${cause}`, { cause });
      })
      .finally(stop);
    this.respondedAt = performance.now();
    const hasVerdicts = (status === 200 || status === 422) && response.startsWith('{"valid":');
    if (!hasVerdicts) throw new ValidationError(`the validation server responded with ${status}: ${response}`);
    return JSON.parse(response).verdicts;
  }

  close(): void {
    this.agent.destroy();
  }

  /** Calls queue for the connection, so a call times out only if the server answers none of them. */
  private watchForSilence(): { signal: AbortSignal; stop: () => void } {
    const controller = new AbortController();
    let timer: NodeJS.Timeout;
    const check = (): void => {
      const left = this.respondedAt + this.timeoutMs - performance.now();
      if (left > 0) timer = setTimeout(check, left);
      else controller.abort(new Error(`no response within ${this.timeoutMs} ms`));
    };
    timer = setTimeout(() => {
      timer = setTimeout(check, this.timeoutMs); // the time counts once the caller has queued its burst
    });
    return { signal: controller.signal, stop: () => clearTimeout(timer) };
  }

  private async post(body: string, signal: AbortSignal): Promise<[number | undefined, string]> {
    signal.throwIfAborted();
    const options = { method: "POST", agent: this.agent, socketPath: this.socketPath, signal };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(this.url, options, resolve).on("error", reject).end(body);
    });
    return [response.statusCode, await text(response)];
  }
}

function encode({ topic, value, headers = [], key }: KafkaRecord): object {
  return {
    topic,
    key: key === undefined ? undefined : base64(key),
    headers: headers.map(([name, bytes]) => ({ key: name, value: base64(bytes) })),
    value: base64(value),
  };
}

function base64(value: Bytes): string | null {
  return value === null ? null : Buffer.from(value).toString("base64");
}
