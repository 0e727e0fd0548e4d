package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.Test;

/** Verdicts, modes and envelopes, with a child that works. */
public class ValidatorTest extends Fixture {
    private final List<Outcome> outcomes = new CopyOnWriteArrayList<>();

    @Test
    public void enforcingRefusesDespiteAFailingListener() {
        Listener failing = outcome -> {
            throw new IllegalStateException("no metrics");
        };
        try (Validator validator = options().listener(failing).start()) {
            validator.validate("orders", VALID);
            InvalidRecordException error = assertThrows(InvalidRecordException.class, () -> validator.validate("orders", INVALID));
            assertEquals("envelope/payload-valid /n", error.rule() + " " + error.field());
            assertEquals("{VALID=1, REFUSED=1, OBSERVED=0, UNCHECKED=0, SKIPPED=0}", validator.counts().toString());
        }
    }

    @Test
    public void severalSubjectsWithoutARealRegistry() {
        for (String registry : List.of("", "mock://tests")) {
            try (Validator validator = options().registry(registry).topic("orders", "order.lost").start()) {
                validator.validate("orders", VALID);
                validator.validate("orders", "{\"reason\": \"late\"}");
                assertThrows(InvalidRecordException.class, () -> validator.validate("orders", INVALID));
            }
        }
    }

    @Test
    public void onlyAKnownKeyIsChecked() {
        try (Validator validator = options().listener(outcomes::add).start()) {
            byte[] event = event(validator).build();
            validator.validate("events", event);
            validator.validate("events", event, "o_1".getBytes(UTF_8), List.of());
            validator.validate("events", event, null, List.of());
        }
        assertEquals("[[], [], [envelope/record-key]]", outcomes.stream().map(Outcome::warnings).toList().toString());
    }

    @Test
    public void builtEventsAreValid() {
        try (Validator validator = options().start()) {
            byte[] first = event(validator).traceparent(null).correlationId("\"\\\n\u00e9").occurredAt(Instant.ofEpochSecond(1_790_000_000)).build();
            validator.validate(first);
            assertTrue(new String(first, UTF_8).contains("\"2026-09-21T14:13:20.000Z\""));
            assertFalse(new String(first, UTF_8).contains("schema_ref"));
            byte[] second = event(validator).writerEpoch(1).originRegion("eu-west-1").build();
            validator.validate(second);
            assertTrue(new String(second, UTF_8).contains("\"shop/order.paid@1\""));
        }
    }

    @Test
    public void aBadBundleFailsByName() throws Exception {
        Path broken = Files.writeString(FOLDER.getRoot().toPath().resolve("broken.zip"), "text");
        for (Mode mode : Mode.values()) {
            for (String name : List.of(broken.toString(), "missing.zip", "classpath:missing.zip")) {
                StartupException error = assertThrows(StartupException.class, Validator.options().bundle(name).mode(mode)::start);
                assertTrue(error.getMessage(), error.getMessage().contains(name));
            }
        }
    }

    @Test
    public void aMissingBinaryNamesTheOption() {
        for (String binary : List.of("", "sh")) { // the tests have no binary on their class path, and PATH is not searched
            StartupException error = assertThrows(StartupException.class, options().binary(binary)::start);
            assertTrue(error.getMessage(), error.getMessage().contains("evctl.binary"));
        }
    }

    @Test
    public void observingWithARegistryNeverFails() {
        Validator validator = Validator.options().registry("no address").binary("missing").mode(Mode.OBSERVE).start();
        validator.validate("orders", VALID);
        validator.close();
        assertEquals(1, (long) validator.counts().get(Result.UNCHECKED));
    }

    @Test
    public void theLogHasNoValuesAndNoUncheckedTopics() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.github.evctl");
        logger.setFilter(entry -> lines.add(entry.getMessage()));
        Validator validator = options().unchecked("*").mode(Mode.OBSERVE).start();
        try (validator) {
            validator.validate("audit", "text");
            validator.validate("orders", INVALID);
        } finally {
            logger.setFilter(null);
        }
        assertEquals(List.of("evctl: a record of topic \"orders\" is invalid at \"/n\" [envelope/payload-valid]"), lines);
        assertEquals("{VALID=0, REFUSED=0, OBSERVED=1, UNCHECKED=1, SKIPPED=0}", validator.counts().toString());
    }

    @Test
    public void aFullQueueSkipsAndCounts() {
        CompletableFuture<Void> busy = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Listener slow = outcome -> {
            outcomes.add(outcome);
            busy.complete(null);
            released.join();
        };
        try (Validator validator = options().mode(Mode.OBSERVE).queueSize(2).listener(slow).start()) {
            validator.validate("orders", INVALID);
            busy.join();
            validator.validate("orders", new byte[33 << 20]);
            byte[] reused = VALID.getBytes(UTF_8);
            for (int i = 0; i < 3; i++) {
                validator.validate("orders", reused);
            }
            Arrays.fill(reused, (byte) 0);
            assertEquals(2, (long) validator.counts().get(Result.SKIPPED));
            released.complete(null);
        }
        List<Result> results = new ArrayList<>(outcomes.stream().map(Outcome::result).toList());
        results.sort(null);
        assertEquals("[VALID, VALID, OBSERVED, SKIPPED, SKIPPED]", results.toString());
    }

    private static EnvelopeBuilder event(Validator validator) {
        return validator.envelope("order.paid", 1).aggregate("order", "o_1", 1).producer("orders").correlationId("c").payload(VALID);
    }
}
