package io.github.evctl;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The settings of a {@link Validator}. Set a bundle, a registry or both, and call {@link #start}. */
public final class Options {
    private final List<String> flags = new ArrayList<>();
    private String bundle;
    private String registry;
    private boolean requireAll;
    private String binary = System.getenv("EVCTL_BINARY");
    private Path folder = Path.of(System.getProperty("java.io.tmpdir"));
    private Mode mode = Mode.ENFORCE;
    private Duration timeout = Duration.ofSeconds(5);
    private int queueSize = 10_000;
    private Listener listener;

    Options() { }

    /** Sets the file that {@code evctl bundle} wrote: a path, or {@code classpath:contracts.zip}. */
    public Options bundle(String path) {
        bundle = path;
        return this;
    }

    /** Sets the address of a registry; an empty address means none. With a bundle, the registry resolves schema ids. */
    public Options registry(String address) {
        registry = address == null || address.isBlank() ? null : address;
        return this;
    }

    /** Lets a topic hold payloads of a subject, without an envelope. Repeat the call for each subject of the topic. */
    public Options topic(String topic, String subject) {
        return args("--topic=" + topic + "=" + subject);
    }

    /** Lets the records of these topics pass. With a prefix that ends in *, or * alone, envelopes are still checked. */
    public Options unchecked(String... topics) {
        for (String topic : topics) {
            args("--unchecked=" + topic);
        }
        return this;
    }

    /** Sets whether start-up fails if a subject is missing or cannot be loaded. The default is false. */
    public Options requireAll(boolean value) {
        requireAll = value;
        return this;
    }

    /** Sets the mode. The default is to enforce. */
    public Options mode(Mode value) {
        mode = Objects.requireNonNull(value, "mode");
        return this;
    }

    /** Sets the longest wait for a verdict, a restart included. The default is 5 seconds. */
    public Options timeout(Duration value) {
        require(value.toNanos() > 0, "the timeout must be positive");
        timeout = value;
        return this;
    }

    /** Sets how many records may wait in observing mode. The default is 10,000. */
    public Options queueSize(int records) {
        require(records > 0, "the queue size must be positive");
        queueSize = records;
        return this;
    }

    /** Sets the listener that gets the outcome of each record. */
    public Options listener(Listener value) {
        listener = value;
        return this;
    }

    /** Sets the path of evctl. The default is the variable EVCTL_BINARY, or else the jar's own binary. */
    public Options binary(String path) {
        binary = path;
        return this;
    }

    /** Sets where the jar's binary and a bundle of the class path are extracted. The default is java.io.tmpdir. */
    public Options folder(Path path) {
        folder = Objects.requireNonNull(path, "folder");
        return this;
    }

    /** Adds flags of {@code evctl serve}. */
    public Options args(String... words) {
        flags.addAll(List.of(words));
        return this;
    }

    /**
     * Starts the child process, and waits until it is ready. An observing validator waits only with a bundle or {@link #requireAll}.
     *
     * @throws StartupException if the child cannot start, or cannot load the schemas
     */
    public Validator start() {
        return start(true);
    }

    /** An enforcing validator always waits for the child. One that does not wait reports a failed start as UNCHECKED. */
    Validator start(boolean atStartup) {
        require(bundle != null || registry != null, "set a bundle, a registry or both");
        Supervisor supervisor = new Supervisor(command(), timeout);
        boolean waitWhenObserving = atStartup && (bundle != null || requireAll);
        if (mode == Mode.ENFORCE || waitWhenObserving) {
            try {
                supervisor.awaitReady();
            } catch (IOException e) {
                supervisor.close();
                throw new StartupException(e.getMessage());
            }
        }
        return new Validator(supervisor, mode, queueSize, listener);
    }

    private Command command() {
        List<String> words = new ArrayList<>(flags);
        if (registry != null) {
            words.add("--registry=" + registry);
        }
        if (requireAll) {
            words.add("--require-all");
        }
        return new Command(new Binary(binary, folder), folder, bundle, words);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
