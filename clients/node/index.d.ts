/** Text is sent as UTF-8. */
export type Bytes = string | Uint8Array;

export type HeaderValue = Bytes | null | undefined;

/** The form of kafkajs. An array repeats the header. */
export type HeaderObject = { readonly [name: string]: HeaderValue | readonly HeaderValue[] };

/** An object, an array of objects as in Confluent's callback API, or pairs of name and value such as a Map. */
export type Headers = HeaderObject | Iterable<HeaderObject | readonly [string, HeaderValue]>;

export interface Options {
  /** The file that `evctl bundle` wrote. Set this option, `registry` or both. */
  bundle?: string;
  /** The address of a schema registry, as for `evctl check --registry`. With a bundle, the registry resolves schema ids. */
  registry?: string;
  /** The subject, or the subjects, of each topic whose records have no envelope. */
  topics?: Readonly<Record<string, string | readonly string[]>>;
  /** The topics whose records pass. With a prefix that ends in `*`, or `*` alone, envelopes are still checked. A more specific entry wins. */
  unchecked?: readonly string[];
  /** Fails at start-up if a subject is missing or cannot be loaded. */
  requireAll?: boolean;
  /** `enforce`, the default, refuses an invalid record. `observe` only reports it. */
  mode?: "enforce" | "observe";
  /** The longest wait for a verdict, including a restart of the child process. The default is 5,000. */
  timeoutMs?: number;
  /** How many records may wait in observing mode. The default is 10,000. The queue also holds at most 32 MiB. */
  queueSize?: number;
  /** Called once for each record. An exception is logged, and never reaches the sender. */
  onResult?: (outcome: Outcome) => void;
  /** The path of evctl. The default is the variable EVCTL_BINARY, or else the binary of the platform's package. */
  binary?: string;
  /** Further flags of `evctl serve`. */
  args?: readonly string[];
}

/** An invalid record is `refused` or `observed`. An `unchecked` record got no verdict. A `skipped` record met a full queue. */
export type Result = "valid" | "refused" | "observed" | "unchecked" | "skipped";

export interface Outcome {
  topic: string;
  result: Result;
  /** An `unchecked` record without an error needs no verdict: it is a dead letter, or its topic is unchecked. */
  error?: InvalidRecordError | NoVerdictError;
  /** The rules that warned about a valid record. */
  warnings: string[];
}

export interface Violation {
  rule: string;
  /** A JSON pointer. It is empty for the whole record. */
  field: string;
  message: string;
}

export interface EnvelopeFields {
  /** The default is a new version 7 UUID. */
  eventId?: string;
  eventType: string;
  schemaVersion: number;
  /** In version 2, the default is derived from the registry's name, the type and the version. */
  schemaRef?: string;
  aggregateType: string;
  aggregateId: string;
  aggregateVersion: number;
  /** Selects version 2, together with `originRegion`. */
  writerEpoch?: number;
  originRegion?: string;
  /** The default is the current time. */
  occurredAt?: Date | string;
  producer: string;
  correlationId: string;
  traceparent?: string | null;
  /** An object for JSON Schema, or the serialized bytes for Avro and Protobuf. */
  payload: object | Uint8Array;
}

/** A producer of kafkajs, or of the KafkaJS-style API of @confluentinc/kafka-javascript. */
export interface Producer {
  send(record: never): Promise<unknown>;
  sendBatch(batch: never): Promise<unknown>;
}

/** Validates records in a child process. Create one validator, and share it. */
export interface Validator {
  /** The number of records with each result so far. */
  readonly counts: Record<Result, number>;
  /**
   * Rejects with InvalidRecordError or NoVerdictError. In observing mode, it queues the record and resolves at once.
   * An outbox row has the topic "". A null value is a tombstone. A null key is no key, and an omitted key is not checked.
   */
  validate(topic: string | undefined, value: Bytes | null, key?: Bytes | null, headers?: Headers | null): Promise<void>;
  /** Returns a producer that validates the records of `send` and `sendBatch`, also in transactions. */
  wrap<P extends Producer>(producer: P): P;
  /** Returns the bytes of an event, without validating them. A resent event must keep its id, so store the bytes. */
  envelope(fields: EnvelopeFields): Buffer;
  /** Waits for pending verdicts, in observing mode for at most two seconds, and ends the child process. */
  close(): Promise<void>;
}

export const Validator: {
  /** Starts the child process, or rejects with StartupError. In observing mode, it waits and fails only with `bundle` or `requireAll`. */
  start(options: Options): Promise<Validator>;
};

/** The record violates a rule. Do not retry it. */
export class InvalidRecordError extends Error {
  constructor(topic: string, violations: Violation[]);
  readonly topic: string;
  /** The rule of the first violation. */
  readonly rule: string;
  /** The JSON pointer of the first violation. */
  readonly field: string;
  readonly violations: Violation[];
}

/** The record could not be checked, and may be valid. */
export class NoVerdictError extends Error {}

/** The options are wrong, the binary is missing, or the schemas could not be loaded. */
export class StartupError extends Error {}
