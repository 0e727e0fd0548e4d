package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;

/** Builds an event with the envelope. A null argument leaves its field unset. The builder does not validate. */
public final class EnvelopeBuilder {
    private static final DateTimeFormatter MILLISECONDS = new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    private final Map<String, String> members = new LinkedHashMap<>(); // the values are JSON
    private final String schemaRef;

    EnvelopeBuilder(String registryName, String eventType, long schemaVersion) {
        schemaRef = registryName + "/" + eventType + "@" + schemaVersion;
        text("event_type", eventType).json("schema_version", Long.toString(schemaVersion));
    }

    /** Sets the entity that changed. Use its id as the record's key. */
    public EnvelopeBuilder aggregate(String type, String id, long version) {
        return text("aggregate_type", type).text("aggregate_id", id).json("aggregate_version", Long.toString(version));
    }

    /** Sets the service that writes the event. */
    public EnvelopeBuilder producer(String service) {
        return text("producer", service);
    }

    /** Sets the request that caused the event. */
    public EnvelopeBuilder correlationId(String id) {
        return text("correlation_id", id);
    }

    /** Sets the W3C trace context. */
    public EnvelopeBuilder traceparent(String context) {
        return text("traceparent", context == null || context.isEmpty() ? null : context);
    }

    /** Sets the database's epoch, which makes an event of version 2. */
    public EnvelopeBuilder writerEpoch(long epoch) {
        return json("writer_epoch", Long.toString(epoch));
    }

    /** Sets the region, which makes an event of version 2. */
    public EnvelopeBuilder originRegion(String region) {
        return text("origin_region", region);
    }

    /** Replaces the reference that an event of version 2 gets from its type and version. */
    public EnvelopeBuilder schemaRef(String reference) {
        return text("schema_ref", reference);
    }

    /** Replaces the new version 7 UUID. */
    public EnvelopeBuilder eventId(String id) {
        return text("event_id", id);
    }

    /** Replaces the current time. */
    public EnvelopeBuilder occurredAt(Instant time) {
        return text("occurred_at", time == null ? null : MILLISECONDS.format(time));
    }

    /** Sets the payload to the text of a JSON object. */
    public EnvelopeBuilder payload(String json) {
        return json("payload", json);
    }

    /** Sets the payload to serialized Avro or Protobuf. */
    public EnvelopeBuilder payload(byte[] data) {
        return text("payload", data == null ? null : Base64.getEncoder().encodeToString(data));
    }

    /** Returns the event as JSON. Each call makes a new id, so store the bytes of an event that may be resent. */
    public byte[] build() {
        Instant now = Instant.now();
        Map<String, String> event = new LinkedHashMap<>();
        event.put("event_id", quote(newEventId(now)));
        event.put("occurred_at", quote(MILLISECONDS.format(now)));
        if (members.containsKey("writer_epoch") || members.containsKey("origin_region")) {
            event.put("schema_ref", quote(schemaRef));
        }
        event.putAll(members);
        StringJoiner object = new StringJoiner(",", "{", "}");
        event.forEach((name, value) -> object.add(quote(name) + ":" + value));
        return object.toString().getBytes(UTF_8);
    }

    private EnvelopeBuilder text(String name, String value) {
        return json(name, value == null ? null : quote(value));
    }

    private EnvelopeBuilder json(String name, String value) {
        members.compute(name, (key, old) -> value);
        return this;
    }

    // RFC 9562, section 5.7. A random UUID has the right variant already.
    private static String newEventId(Instant now) {
        UUID random = UUID.randomUUID();
        long high = now.toEpochMilli() << 16 | 0x7000 | random.getMostSignificantBits() & 0xfff;
        return new UUID(high, random.getLeastSignificantBits()).toString();
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c < ' ') {
                quoted.append(String.format("\\u%04x", (int) c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
