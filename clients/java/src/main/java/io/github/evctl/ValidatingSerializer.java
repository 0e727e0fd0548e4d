package io.github.evctl;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;

/**
 * A value serializer that validates what the serializer in {@code evctl.delegate} writes.
 * The producer's {@code send} throws the errors of {@link Validator}. Kafka hides the key from a
 * value serializer, so the key is not checked.
 *
 * @param <T> the type that the delegate serializes
 */
public final class ValidatingSerializer<T> implements Serializer<T>, ClusterResourceListener {
    private volatile Serializer<T> delegate;
    private volatile Validator validator;
    // Spring gives one instance to several producers. It configures the instance for each, and each closes it.
    private int users;
    private Map<String, Object> settings;

    /** Creates a serializer that {@link #configure} sets up. */
    public ValidatingSerializer() { }

    /**
     * Returns a serializer that is configured with a producer's properties. Call this method when the application starts.
     * It waits for the child as {@link Options#start} does, so a wrong bundle or subject also fails in observing mode.
     *
     * @throws StartupException if the child cannot start, or cannot load the schemas
     */
    public static <T> ValidatingSerializer<T> start(Map<String, ?> properties) {
        ValidatingSerializer<T> serializer = new ValidatingSerializer<>();
        serializer.addUser(properties, true);
        return serializer;
    }

    @Override
    public void configure(Map<String, ?> properties, boolean isKey) {
        if (isKey) {
            throw new ConfigException("ValidatingSerializer checks values: name it in value.serializer, not in key.serializer");
        }
        addUser(properties, false); // Spring calls configure inside a send, which an observing serializer must not fail
    }

    /** Passes the cluster's id to the delegate, whose subject strategy may need it. */
    @Override
    public void onUpdate(ClusterResource cluster) {
        if (delegate instanceof ClusterResourceListener listener) {
            listener.onUpdate(cluster);
        }
    }

    @Override
    public byte[] serialize(String topic, T data) {
        Validator current = validator();
        byte[] value = delegate.serialize(topic, data);
        current.validate(topic, value);
        return value;
    }

    @Override
    public byte[] serialize(String topic, Headers headers, T data) {
        Validator current = validator();
        byte[] value = delegate.serialize(topic, headers, data); // may add a header with the schema's id
        current.validate(topic, value, entries(headers));
        return value;
    }

    @Override
    public synchronized void close() {
        if (users == 0) {
            return;
        }
        users--;
        if (users == 0) {
            validator.close();
            delegate.close();
        }
    }

    private synchronized void addUser(Map<String, ?> properties, boolean atStartup) {
        Map<String, Object> wanted = SerializerConfig.settings(properties);
        if (users == 0) {
            open(properties, atStartup);
            settings = wanted;
        } else if (!wanted.equals(settings)) {
            throw new ConfigException("Producers that share a ValidatingSerializer need the same evctl properties: give this producer its own");
        }
        users++;
    }

    private void open(Map<String, ?> properties, boolean atStartup) {
        Options options = SerializerConfig.options(properties);
        @SuppressWarnings("unchecked")
        Serializer<T> serializer = SerializerConfig.instance(properties, SerializerConfig.DELEGATE, Serializer.class);
        if (serializer instanceof ValidatingSerializer) {
            throw new ConfigException("Set evctl.delegate to the serializer that writes your values, not to ValidatingSerializer");
        }
        serializer.configure(properties, false);
        delegate = serializer;
        try {
            validator = options.start(atStartup);
        } catch (StartupException e) {
            serializer.close();
            throw e;
        }
    }

    private Validator validator() {
        if (validator == null) {
            throw new IllegalStateException("ValidatingSerializer is not configured: name its class in value.serializer, or call configure");
        }
        return validator;
    }

    private static List<Map.Entry<String, byte[]>> entries(Headers headers) {
        List<Map.Entry<String, byte[]>> entries = new ArrayList<>();
        if (headers != null) {
            for (Header header : headers) {
                entries.add(new AbstractMap.SimpleImmutableEntry<>(header.key(), header.value()));
            }
        }
        return entries;
    }
}
