package io.github.evctl;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** Reads a producer's properties that start with "evctl.". */
final class SerializerConfig {
    static final String DELEGATE = "evctl.delegate";

    private SerializerConfig() { }

    /** Returns a copy of the library's own properties. */
    static Map<String, Object> settings(Map<String, ?> properties) {
        Map<String, Object> settings = new HashMap<>(properties);
        settings.entrySet().removeIf(entry -> !entry.getKey().startsWith("evctl.") || entry.getValue() == null);
        return settings;
    }

    static Options options(Map<String, ?> properties) {
        Options options = Validator.options();
        for (String name : settings(properties).keySet()) {
            try {
                set(options, name, properties);
            } catch (IllegalArgumentException e) {
                throw new ConfigException(name, properties.get(name), e.getMessage());
            }
        }
        if (properties.get("evctl.bundle") == null && Objects.toString(properties.get("evctl.registry"), "").isBlank()) {
            throw new ConfigException("Set evctl.bundle, evctl.registry or both");
        }
        return options;
    }

    /** Returns the object of a property that holds a class, a class's name, or the object itself. */
    static <T> T instance(Map<String, ?> properties, String name, Class<T> type) {
        Object value = properties.get(name);
        if (type.isInstance(value)) {
            return type.cast(value);
        }
        if (value == null) {
            throw new ConfigException("Set " + name + " to a class that implements " + type.getName());
        }
        Class<?> named = (Class<?>) ConfigDef.parseType(name, value, Type.CLASS);
        if (!type.isAssignableFrom(named)) {
            throw new ConfigException(name, value, "the class must implement " + type.getName());
        }
        try {
            return type.cast(named.getConstructor().newInstance());
        } catch (ReflectiveOperationException e) {
            ConfigException failure = new ConfigException(name, value, "cannot call a public constructor without parameters");
            failure.initCause(e);
            throw failure;
        }
    }

    private static void set(Options options, String name, Map<String, ?> properties) {
        Object value = properties.get(name);
        String text = value.toString().strip();
        switch (name) {
            case DELEGATE -> { }
            case "evctl.bundle" -> options.bundle(text);
            case "evctl.registry" -> options.registry(text);
            case "evctl.topics" -> list(name, value).forEach(pair -> addTopic(options, pair));
            case "evctl.unchecked" -> list(name, value).forEach(options::unchecked);
            case "evctl.require.all" -> options.requireAll((Boolean) ConfigDef.parseType(name, text, Type.BOOLEAN));
            case "evctl.mode" -> options.mode(mode(text));
            case "evctl.timeout.ms" -> options.timeout(Duration.ofMillis(number(name, text)));
            case "evctl.queue.size" -> options.queueSize(number(name, text));
            case "evctl.listener" -> options.listener(listener(properties, name));
            case "evctl.binary" -> options.binary(text);
            case "evctl.folder" -> options.folder(Path.of(text));
            case "evctl.args" -> list(name, value).forEach(options::args);
            default -> throw new ConfigException("Unknown property " + name + ". After \"evctl.\" comes delegate, bundle, registry, "
                + "topics, unchecked, require.all, mode, timeout.ms, queue.size, listener, binary, folder or args");
        }
    }

    private static void addTopic(Options options, String pair) {
        String[] parts = pair.split("=", 2);
        if (parts.length != 2) {
            throw new IllegalArgumentException("write TOPIC=SUBJECT, with commas between pairs; repeat a topic for each of its subjects");
        }
        options.topic(parts[0].strip(), parts[1].strip());
    }

    private static Mode mode(String text) {
        return Arrays.stream(Mode.values())
            .filter(mode -> mode.name().equals(text.toUpperCase(Locale.ROOT)))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("write enforce or observe"));
    }

    private static Listener listener(Map<String, ?> properties, String name) {
        Listener listener = instance(properties, name, Listener.class);
        if (listener instanceof Configurable configurable) {
            configurable.configure(properties);
        }
        return listener;
    }

    private static int number(String name, String text) {
        return (Integer) ConfigDef.parseType(name, text, Type.INT);
    }

    private static List<String> list(String name, Object value) {
        List<?> items = (List<?>) ConfigDef.parseType(name, value, Type.LIST);
        return items.stream().map(Object::toString).toList();
    }
}
