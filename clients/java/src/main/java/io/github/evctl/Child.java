package io.github.evctl;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * One child process. The calling thread writes and reads; a daemon thread starts the process, and
 * kills it when an answer is overdue. No method reacts to an interrupt, or clears the thread's flag.
 */
final class Child {
    private static final long START_SECONDS = 60;
    private static final long WATCH_MILLIS = 50;
    private static final long EXIT_NANOS = SECONDS.toNanos(5);

    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final CompletableFuture<Void> predecessorGone;
    private volatile Process process;
    private volatile boolean killed;
    private volatile Long answerDue;
    private DataInputStream output;

    /** The predecessor is null for the first child. A process starts only when its predecessor is gone. */
    Child(Child predecessor) {
        predecessorGone = predecessor == null ? CompletableFuture.completedFuture(null) : predecessor.gone;
    }

    /** Starts the process after a delay, and passes the registry's name to onReady. */
    void start(Command command, long delayMillis, Consumer<String> onReady) {
        Thread thread = new Thread(() -> live(command, delayMillis, onReady), "evctl-child");
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until the process takes requests. */
    void awaitReady() throws IOException {
        try {
            ready.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            boolean slow = cause instanceof TimeoutException;
            throw new IOException(slow ? "evctl was not ready after " + START_SECONDS + " s" : cause.getMessage(), cause);
        }
    }

    /**
     * Returns the answer to a request. After an IOException, the child is of no further use.
     * A process that is still starting at the deadline stays alive for later requests.
     */
    List<String> ask(byte[] request, long deadline) throws IOException, TimeoutException {
        if (!ready.isDone()) {
            await(ready, deadline - System.nanoTime());
        }
        if (!ready.isDone() || System.nanoTime() - deadline >= 0) {
            throw new TimeoutException();
        }
        awaitReady();
        answerDue = deadline;
        try {
            process.getOutputStream().write(request);
            process.getOutputStream().flush();
            List<String> answer = Frames.read(output);
            answerDue = null;
            return answer;
        } catch (IOException e) {
            throw new IOException(killed ? "evctl did not answer in time" : "evctl ended without an answer", e);
        } finally {
            if (answerDue != null) {
                kill(); // the pipe may hold a part of this exchange
            }
        }
    }

    /** Kills the process, and waits briefly until it is gone. */
    void close() {
        kill();
        await(gone, EXIT_NANOS);
    }

    private void kill() {
        killed = true;
        ready.completeExceptionally(new IOException("evctl was stopped"));
        Process running = process;
        if (running != null && running.isAlive()) {
            running.descendants().forEach(ProcessHandle::destroyForcibly); // the binary may be a script
            running.toHandle().destroyForcibly();
        }
    }

    private void live(Command command, long delayMillis, Consumer<String> onReady) {
        try {
            await(predecessorGone, EXIT_NANOS);
            await(ready, MILLISECONDS.toNanos(delayMillis));
            if (killed) {
                return;
            }
            process = command.start();
            ready.orTimeout(START_SECONDS, SECONDS).whenComplete((nothing, failure) -> {
                if (failure != null) {
                    kill();
                }
            });
            output = new DataInputStream(process.getInputStream());
            onReady.accept(readGreeting());
            ready.complete(null);
            watch();
        } catch (IOException | InterruptedException | RuntimeException e) {
            ready.completeExceptionally(new IOException("cannot start evctl with " + command.source() + ": " + e.getMessage(), e));
        } finally {
            kill();
            if (process != null) {
                process.onExit().join();
            }
            gone.complete(null);
        }
    }

    private String readGreeting() throws IOException {
        List<String> fields;
        try {
            fields = Frames.read(output);
        } catch (EOFException e) {
            throw new IOException("evctl ended before it was ready; its log is on standard error", e);
        }
        if (fields.size() < 2) {
            throw new IOException("the binary is not evctl");
        }
        if (!fields.get(0).equals("ready")) {
            throw new IOException(fields.get(1));
        }
        return fields.get(1);
    }

    private void watch() throws InterruptedException {
        while (!process.waitFor(WATCH_MILLIS, MILLISECONDS)) {
            Long due = answerDue;
            if (due != null && System.nanoTime() - due >= 0) {
                kill();
            }
        }
    }

    /** Waits until the future completes in any way, or the time has passed. An interrupt does not end the wait. */
    static void await(CompletableFuture<?> future, long nanos) {
        future.handle((value, failure) -> null).completeOnTimeout(null, nanos, NANOSECONDS).join();
    }
}
