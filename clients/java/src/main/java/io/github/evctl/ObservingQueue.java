package io.github.evctl;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** Checks records on a daemon thread. Only that thread calls the listener, so a slow listener delays no sender. */
final class ObservingQueue {
    private static final long MAX_BYTES = 32 << 20;
    private static final long POLL_MILLIS = 100;

    private record Entry(String topic, byte[] request) { }

    private final BlockingQueue<Entry> entries;
    private final AtomicLong bytes = new AtomicLong();
    private final Map<String, Long> untoldSkips = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private final BiConsumer<String, byte[]> check;
    private final Reporter reporter;
    private volatile boolean closed;

    ObservingQueue(int size, BiConsumer<String, byte[]> check, Reporter reporter) {
        entries = new LinkedBlockingQueue<>(size);
        this.check = check;
        this.reporter = reporter;
        Thread thread = new Thread(this::work, "evctl-observer");
        thread.setDaemon(true);
        thread.start();
    }

    void offer(String topic, byte[] request) {
        boolean fits = bytes.addAndGet(request.length) <= MAX_BYTES;
        if (closed || !fits || !entries.offer(new Entry(topic, request))) {
            bytes.addAndGet(-request.length);
            skip(topic);
        }
    }

    /** Waits up to two seconds for the queued records, and skips the rest. Then it stops the child. */
    void close(Runnable stopChild) {
        closed = true;
        Child.await(drained, SECONDS.toNanos(2));
        for (Entry entry = entries.poll(); entry != null; entry = entries.poll()) {
            skip(entry.topic());
        }
        stopChild.run();
        Child.await(drained, SECONDS.toNanos(2));
    }

    private void skip(String topic) {
        reporter.count(Result.SKIPPED);
        untoldSkips.merge(topic, 1L, Long::sum);
    }

    private void work() {
        while (!closed || !entries.isEmpty()) {
            Entry entry = next();
            if (entry != null) {
                bytes.addAndGet(-entry.request().length);
                check.accept(entry.topic(), entry.request());
            }
            tellSkips();
        }
        tellSkips();
        drained.complete(null);
    }

    private Entry next() {
        try {
            return entries.poll(POLL_MILLIS, MILLISECONDS);
        } catch (InterruptedException e) {
            return null; // only close ends the thread
        }
    }

    private void tellSkips() {
        for (String topic : untoldSkips.keySet()) {
            Outcome outcome = new Outcome(topic, Result.SKIPPED, null, List.of());
            for (long left = untoldSkips.remove(topic); left > 0; left--) {
                reporter.tell(outcome);
            }
        }
    }
}
