package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.Test;

/** A child that dies or hangs, and a program that is interrupted or ends. */
public class FaultTest extends Fixture {
    @Test
    public void eachThreadGetsItsOwnVerdictDespiteKillsAndInterrupts() throws Exception {
        try (Validator validator = options().start()) {
            AtomicBoolean running = new AtomicBoolean(true);
            List<Thread> threads = new ArrayList<>();
            List<CompletableFuture<Void>> senders = new ArrayList<>();
            for (String field : List.of("a", "b", "c", "d")) {
                senders.add(CompletableFuture.runAsync(() -> sendWhile(running, validator, field), task -> threads.add(new Thread(task))));
            }
            threads.forEach(Thread::start);
            for (int i = 0; i < 3; i++) {
                ProcessHandle child = child();
                child.destroyForcibly();
                child.onExit().join();
                threads.forEach(Thread::interrupt);
                validator.validate("orders", VALID);
            }
            running.set(false);
            senders.forEach(CompletableFuture::join);
        }
    }

    @Test
    public void anInterruptedThreadKeepsItsFlagAndTheChild() {
        try (Validator validator = options().start()) {
            ProcessHandle before = child();
            Thread.currentThread().interrupt();
            validator.validate("orders", VALID);
            assertEquals(before, child());
        }
        assertTrue(Thread.interrupted());
    }

    @Test
    public void aHungChildGivesNoVerdictAndIsReplaced() throws Exception {
        try (Validator validator = options().timeout(Duration.ofMillis(300)).start()) {
            String fillsThePipe = VALID + " ".repeat(500_000);
            for (String record : List.of(VALID, fillsThePipe)) {
                hangChild();
                assertThrows(NoVerdictException.class, () -> validator.validate("orders", record));
                assertThrows(InvalidRecordException.class, () -> validateWhenAvailable(validator, INVALID));
            }
        }
    }

    @Test
    public void aFailingRestartNamesItsCause() throws Exception {
        Path copy = Files.copy(bundle, bundle.resolveSibling("copy.zip"));
        try (Validator validator = options().bundle(copy.toString()).start()) {
            Files.delete(copy);
            child().destroyForcibly();
            NoVerdictException error = assertThrows(NoVerdictException.class, () -> validator.validate("orders", VALID));
            assertTrue(error.getMessage(), error.getMessage().contains("copy.zip"));
            Files.copy(bundle, copy);
            validator.validate("orders", VALID);
        }
    }

    @Test
    public void aClosedValidatorStartsNoChild() {
        Validator validator = options().start();
        validator.close();
        validator.close();
        assertThrows(NoVerdictException.class, () -> validator.validate("orders", VALID));
    }

    @Test
    public void closingAccountsForEachRecordThatAHungChildHeldUp() throws Exception {
        Validator validator = options().mode(Mode.OBSERVE).listener(outcome -> { }).start();
        hangChild();
        for (int i = 0; i < 3; i++) {
            validator.validate("orders", VALID);
        }
        validator.close();
        assertEquals("{VALID=0, REFUSED=0, OBSERVED=0, UNCHECKED=1, SKIPPED=2}", validator.counts().toString());
    }

    @Test
    public void theChildSurvivesSignalsAndEndsWithTheProgram() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process program = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Program.class.getName(), bundle.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        BufferedReader output = program.inputReader(UTF_8);
        assertEquals("started", output.readLine());
        ProcessHandle child = program.children().findFirst().orElseThrow();
        signal("INT", child);
        signal("TERM", child);
        program.getOutputStream().close();
        assertEquals("flushed with " + child.pid(), output.readLine());
        assertEquals(0, program.waitFor());
        while (child.info().command().isPresent()) { // a zombie has no command
            Thread.sleep(10);
        }
    }

    /** Validates in a shutdown hook, and closes nothing. */
    static final class Program {
        public static void main(String[] args) throws Exception {
            Validator validator = Validator.options().bundle(args[0]).topic("orders", "order.paid").timeout(PATIENCE).start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                validator.validate("orders", VALID);
                ProcessHandle.current().children().forEach(child -> System.out.println("flushed with " + child.pid()));
            }));
            System.out.println("started");
            System.in.read();
        }
    }

    private static void sendWhile(AtomicBoolean running, Validator validator, String field) {
        do {
            String record = "{\"" + field + "\": \"text\"}";
            assertEquals("/" + field, assertThrows(InvalidRecordException.class, () -> validator.validate("orders", record)).field());
            validator.validate("orders", VALID);
        } while (running.get());
    }

    private static void validateWhenAvailable(Validator validator, String record) {
        try {
            validator.validate("orders", record);
        } catch (NoVerdictException e) {
            validateWhenAvailable(validator, record);
        }
    }
}
