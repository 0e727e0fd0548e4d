// The pipe protocol of `evctl serve --stdio`. A frame and each of its fields start with a 4-byte length.

/** @import { Bytes, Headers, HeaderValue } from "@evctl/validator" */
const { isUint8Array } = require("node:util").types;

const NULL = -1;
const UNKNOWN = -2;
const MAX_ANSWER_BYTES = 64 << 20;

/**
 * Returns the frame of a record. The frame is a copy of the record's bytes.
 * @param {string} topic @param {Bytes | null} value @param {Bytes | null} [key] @param {Headers | null} [headers]
 */
function encodeRequest(topic, value, key, headers) {
  const fields = [topic, value ?? null, scalarAsText(key)];
  for (const [name, values] of headerEntries(headers)) {
    for (const one of [values].flat()) fields.push(name, scalarAsText(one) ?? null);
  }
  const lengths = fields.map(lengthOf);
  const size = lengths.reduce((sum, length) => sum + 4 + Math.max(length, 0), 0);
  const frame = Buffer.allocUnsafe(4 + size);
  let offset = frame.writeUInt32BE(size);
  fields.forEach((field, i) => {
    offset = frame.writeInt32BE(lengths[i], offset);
    if (typeof field === "string") frame.write(field, offset);
    else if (field) frame.set(field, offset);
    offset += Math.max(lengths[i], 0);
  });
  return frame;
}

/** @param {Headers | null} [headers] @returns {(readonly [string, HeaderValue | readonly HeaderValue[]])[]} */
function headerEntries(headers) {
  if (!headers) return [];
  if (!(Symbol.iterator in headers)) return Object.entries(headers);
  return Array.from(headers).flatMap((header) => (Array.isArray(header) ? [[header[0], header[1]]] : Object.entries(header)));
}

/** kafkajs sends a number or a boolean as its text. @param {Bytes | null | undefined} field */
function scalarAsText(field) {
  return ["number", "bigint", "boolean"].includes(typeof field) ? String(field) : field;
}

/** @param {unknown} field */
function lengthOf(field) {
  if (field === undefined) return UNKNOWN;
  if (field === null) return NULL;
  if (typeof field === "string" || isUint8Array(field)) return Buffer.byteLength(field);
  throw new TypeError(`a value, key or header must be a string or a Buffer, but has the type ${typeof field}; serialize it first`);
}

/**
 * Returns the fields of each complete frame, and the remaining bytes. Throws if the bytes are not frames.
 * @param {Buffer} bytes
 */
function decodeAnswers(bytes) {
  const answers = [];
  let start = 0;
  while (start + 4 <= bytes.length) {
    const size = bytes.readUInt32BE(start);
    if (size > MAX_ANSWER_BYTES) throw new RangeError("a frame is too long");
    const end = start + 4 + size;
    if (end > bytes.length) break;
    answers.push(decodeFields(bytes, start + 4, end));
    start = end;
  }
  return { answers, rest: bytes.subarray(start) };
}

/** @param {Buffer} bytes @param {number} offset @param {number} end */
function decodeFields(bytes, offset, end) {
  const fields = [];
  while (offset < end) {
    const start = offset + 4;
    offset = start + Math.max(bytes.readInt32BE(offset), 0);
    if (offset > end) throw new RangeError("a field is longer than its frame");
    fields.push(bytes.toString("utf8", start, offset));
  }
  return fields;
}

module.exports = { encodeRequest, decodeAnswers };
