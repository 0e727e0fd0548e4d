package io.github.evctl;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;

/** Gives the child one request at a time, and replaces a child that fails. */
final class Supervisor {
    private static final long FIRST_BACKOFF_MILLIS = 50;
    private static final long LAST_BACKOFF_MILLIS = 5000;

    private final Command command;
    private final Duration timeout;
    // The lock is fair, so a caller waits only for callers with earlier deadlines.
    private final ReentrantLock turn = new ReentrantLock(true);
    private long backoffMillis = FIRST_BACKOFF_MILLIS;
    private String lastFailure; // null after an answer
    private volatile Child child;
    private volatile boolean closed;
    private volatile String registryName = "events";

    Supervisor(Command command, Duration timeout) {
        this.command = command;
        this.timeout = timeout;
        start(0);
    }

    void awaitReady() throws IOException {
        child.awaitReady();
    }

    /** Returns the first part of schema_ref: evctl's default, until a child was ready. */
    String registryName() {
        return registryName;
    }

    /** Returns the child's answer, or throws NoVerdictException. */
    List<String> ask(byte[] request) {
        long deadline = System.nanoTime() + timeout.toNanos();
        turn.lock();
        try {
            return askTwice(request, deadline);
        } catch (TimeoutException e) {
            String cause = lastFailure == null ? "" : ": " + lastFailure;
            throw new NoVerdictException("evctl was not available within " + timeout.toMillis() + " ms" + cause);
        } catch (IOException e) {
            throw new NoVerdictException(closed ? "the validator is closed" : e.getMessage());
        } finally {
            turn.unlock();
        }
    }

    synchronized void close() {
        closed = true;
        child.close();
    }

    // Validation has no effects, so the next child may get the same request.
    private List<String> askTwice(byte[] request, long deadline) throws IOException, TimeoutException {
        try {
            return askOnce(request, deadline);
        } catch (IOException e) {
            return askOnce(request, deadline);
        }
    }

    private List<String> askOnce(byte[] request, long deadline) throws IOException, TimeoutException {
        try {
            List<String> answer = child.ask(request, deadline);
            backoffMillis = FIRST_BACKOFF_MILLIS;
            lastFailure = null;
            return answer;
        } catch (IOException e) {
            lastFailure = e.getMessage();
            start(backoffMillis);
            backoffMillis = Math.min(2 * backoffMillis, LAST_BACKOFF_MILLIS);
            throw e;
        }
    }

    private synchronized void start(long delayMillis) {
        if (closed) {
            return;
        }
        child = new Child(child);
        child.start(command, delayMillis, name -> registryName = name);
    }
}
