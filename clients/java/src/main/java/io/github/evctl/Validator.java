package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks records against their contracts, with evctl as a child process. Threads may share a validator.
 *
 * <p>When enforcing, {@code validate} throws {@link InvalidRecordException} or {@link NoVerdictException}
 * unless the record is valid or its topic is unchecked. When observing, it returns at once.
 */
public final class Validator implements AutoCloseable {
    private final Supervisor supervisor;
    private final Reporter reporter;
    private final Result resultIfInvalid;
    private final ObservingQueue queue; // null when enforcing

    Validator(Supervisor supervisor, Mode mode, int queueSize, Listener listener) {
        this.supervisor = supervisor;
        reporter = new Reporter(listener, mode);
        resultIfInvalid = mode == Mode.OBSERVE ? Result.OBSERVED : Result.REFUSED;
        queue = mode == Mode.OBSERVE ? new ObservingQueue(queueSize, this::check, reporter) : null;
    }

    /** Returns the default settings of a new validator. */
    public static Options options() {
        return new Options();
    }

    /** Validates an event that has no topic yet, such as an outbox row. */
    public void validate(byte[] event) {
        validate("", event);
    }

    /** Validates a text, as UTF-8. The key is not checked. */
    public void validate(String topic, String value) {
        validate(topic, value == null ? null : value.getBytes(UTF_8));
    }

    /** Validates a value. A null value is a tombstone. The key is not checked. */
    public void validate(String topic, byte[] value) {
        validate(topic, value, List.of());
    }

    /** Validates a value with the record's headers. The key is not checked. */
    public void validate(String topic, byte[] value, Iterable<Map.Entry<String, byte[]>> headers) {
        validate(topic, value, Frames.UNKNOWN_KEY, headers);
    }

    /** Validates a whole record. A null key means that the record has no key. */
    public void validate(String topic, byte[] value, byte[] key, Iterable<Map.Entry<String, byte[]>> headers) {
        String name = Objects.requireNonNullElse(topic, "");
        byte[] request = Frames.request(name, value, key, Objects.requireNonNullElse(headers, List.of()));
        if (queue != null) {
            queue.offer(name, request);
            return;
        }
        RuntimeException error = check(name, request).error();
        if (error != null) {
            throw error;
        }
    }

    /** Returns a builder for an event of this type and version. */
    public EnvelopeBuilder envelope(String eventType, long schemaVersion) {
        return new EnvelopeBuilder(supervisor.registryName(), eventType, schemaVersion);
    }

    /** Returns the number of records so far, for each result. */
    public Map<Result, Long> counts() {
        return reporter.counts();
    }

    /** Waits briefly for the observing queue, and ends the child process. */
    @Override
    public void close() {
        if (queue == null) {
            supervisor.close();
        } else {
            queue.close(supervisor::close);
        }
    }

    private Outcome check(String topic, byte[] request) {
        Outcome outcome;
        try {
            outcome = interpret(topic, supervisor.ask(request));
        } catch (NoVerdictException e) {
            outcome = new Outcome(topic, Result.UNCHECKED, e, List.of());
        }
        reporter.count(outcome.result());
        reporter.tell(outcome);
        return outcome;
    }

    private Outcome interpret(String topic, List<String> answer) {
        if (answer.isEmpty()) {
            return new Outcome(topic, Result.VALID, null, List.of());
        }
        String kind = answer.get(0);
        List<Violation> violations = Frames.violations(answer);
        if (kind.equals("warning") && violations.contains(Frames.EXEMPT)) {
            return new Outcome(topic, Result.UNCHECKED, null, List.of());
        }
        if (kind.equals("warning")) {
            return new Outcome(topic, Result.VALID, null, violations.stream().map(Violation::rule).toList());
        }
        if (kind.equals("invalid") && !violations.isEmpty()) {
            return new Outcome(topic, resultIfInvalid, new InvalidRecordException(violations), List.of());
        }
        boolean explained = kind.equals("error") && answer.size() > 1;
        throw new NoVerdictException(explained ? answer.get(1) : "evctl gave an unknown answer: " + kind);
    }
}
