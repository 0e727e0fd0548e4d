package io.github.evctl;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts results, and passes outcomes to the listener or the log. */
final class Reporter {
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AtomicLongArray counts = new AtomicLongArray(Result.values().length);
    private final Map<String, Long> loggedAt = new ConcurrentHashMap<>();
    private final Listener listener;

    /** The listener may be null. */
    Reporter(Listener listener, Mode mode) {
        this.listener = listener == null && mode == Mode.OBSERVE ? this::logProblem : listener;
    }

    void count(Result result) {
        counts.incrementAndGet(result.ordinal());
    }

    Map<Result, Long> counts() {
        Map<Result, Long> snapshot = new EnumMap<>(Result.class);
        for (Result result : Result.values()) {
            snapshot.put(result, counts.get(result.ordinal()));
        }
        return Collections.unmodifiableMap(snapshot);
    }

    void tell(Outcome outcome) {
        if (listener == null) {
            return;
        }
        try {
            listener.onResult(outcome);
        } catch (InvalidRecordException e) {
            log("listener", "the listener failed: a record is " + withoutValues(e));
        } catch (Throwable e) {
            log("listener", "the listener failed: " + e);
        }
    }

    // A violation's message may quote the record, so the log has only the rule and the field.
    private static String withoutValues(InvalidRecordException invalid) {
        return "invalid at \"" + invalid.field() + "\" [" + invalid.rule() + "]";
    }

    private void logProblem(Outcome outcome) {
        String record = "a record of topic \"" + outcome.topic() + "\"";
        if (outcome.error() instanceof InvalidRecordException invalid) {
            log(invalid.rule(), record + " is " + withoutValues(invalid));
        } else if (outcome.error() != null) {
            log("unchecked", record + " has " + outcome.error().getMessage());
        } else if (outcome.result() == Result.SKIPPED) {
            log("skipped", record + " was skipped, because the queue is full or closed");
        }
    }

    /** Logs at most one message of a kind in a minute. */
    private void log(String kind, String message) {
        long now = System.nanoTime();
        Long last = loggedAt.get(kind);
        if (last == null || now - last >= LOG_INTERVAL_NANOS) {
            loggedAt.put(kind, now);
            System.getLogger("io.github.evctl").log(System.Logger.Level.WARNING, "evctl: " + message);
        }
    }
}
