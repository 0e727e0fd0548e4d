/** @import { EnvelopeFields } from "@evctl/validator" */
const { randomUUID } = require("node:crypto");
const { isDate, isUint8Array } = require("node:util").types;

/** Returns a version 7 UUID (RFC 9562): the time in milliseconds, and the random bits and variant of a version 4 UUID. */
function newEventId() {
  const time = Date.now().toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
}

/** @param {EnvelopeFields} fields @param {string} registry */
function buildEnvelope(fields, registry) {
  const { eventType, schemaVersion, occurredAt, payload } = fields;
  const isVersion2 = (fields.writerEpoch ?? fields.originRegion) != null;
  const time = occurredAt ?? new Date();
  // JSON.stringify leaves out the members that are undefined.
  const event = {
    event_id: fields.eventId ?? newEventId(),
    event_type: eventType,
    schema_version: schemaVersion,
    schema_ref: fields.schemaRef ?? (isVersion2 ? `${registry}/${eventType}@${schemaVersion}` : undefined),
    aggregate_type: fields.aggregateType,
    aggregate_id: fields.aggregateId,
    aggregate_version: fields.aggregateVersion,
    writer_epoch: fields.writerEpoch ?? undefined,
    origin_region: fields.originRegion ?? undefined,
    occurred_at: isDate(time) ? time.toISOString() : time,
    producer: fields.producer,
    correlation_id: fields.correlationId,
    traceparent: fields.traceparent || undefined,
    payload: isUint8Array(payload) ? Buffer.from(payload).toString("base64") : payload,
  };
  return Buffer.from(JSON.stringify(event));
}

module.exports = { buildEnvelope };
