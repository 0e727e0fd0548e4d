package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.After;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.rules.TemporaryFolder;
import org.junit.rules.Timeout;

/** Gives each test class a bundle, and fails a test that leaves a child behind. */
public abstract class Fixture {
    @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();
    static final String VALID = "{\"n\": 1}";
    static final String INVALID = "{\"n\": \"one\"}";
    static final Duration PATIENCE = Duration.ofSeconds(60); // no test may depend on the machine's speed
    static Path bundle;

    @Rule public final Timeout hang = Timeout.seconds(120);

    @BeforeClass
    public static void writeBundle() throws Exception {
        Path root = FOLDER.newFolder().toPath();
        Path subject = Files.createDirectories(root.resolve("schemas/shop/order.paid"));
        Files.writeString(root.resolve("evctl.yaml"), "version: 1\nregistry: {name: shop, dir: schemas}\n");
        Files.writeString(subject.resolve("1.json"), """
            {"type": "object", "properties": {"n": {"type": "integer"}}, "additionalProperties": {"type": "integer"}}""");
        Files.writeString(Files.createDirectories(root.resolve("schemas/shop/order.lost")).resolve("1.json"), """
            {"type": "object", "properties": {"reason": {"type": "string"}}}""");
        run(new ProcessBuilder(System.getenv("EVCTL_BINARY"), "bundle", "-o", "contracts.zip").directory(root.toFile()));
        bundle = root.resolve("contracts.zip");
    }

    @After
    public void noChildIsLeft() {
        assertEquals(List.of(), children());
    }

    static Options options() {
        return Validator.options().bundle(bundle.toString()).topic("orders", "order.paid").timeout(PATIENCE);
    }

    static List<ProcessHandle> children() {
        return ProcessHandle.current().children().toList();
    }

    static ProcessHandle child() {
        List<ProcessHandle> children = children();
        assertEquals(1, children.size());
        return children.get(0);
    }

    static void signal(String name, ProcessHandle process) throws Exception {
        run(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()));
    }

    /** Stops the child. Its threads run until the signal is delivered, so this waits where Linux shows the state. */
    static void hangChild() throws Exception {
        ProcessHandle child = child();
        signal("STOP", child);
        Path state = Path.of("/proc/" + child.pid() + "/stat");
        while (Files.exists(state) && !Files.readString(state).contains(") T ")) {
            Thread.sleep(1);
        }
    }

    private static void run(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(output, 0, process.waitFor());
    }
}
