package io.github.evctl;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
public final class ValidatingSerializer<T> implements Serializer<T> {
    private volatile Serializer<T> delegate;
    private volatile Validator validator;
    // Spring gives one instance to several producers. It configures the instance for each, and each closes it.
    private int users;
    private Map<String, Object> settings;

    /** Creates a serializer that {@link #configure} sets up. */
    public ValidatingSerializer() { }

    @Override
    public synchronized void configure(Map<String, ?> properties, boolean isKey) {
        if (isKey) {
            throw new ConfigException("ValidatingSerializer checks values: name it in value.serializer, not in key.serializer");
        }
        Map<String, Object> wanted = SerializerConfig.settings(properties);
        if (users == 0) {
            open(properties);
            settings = wanted;
        } else if (!wanted.equals(settings)) {
            throw new ConfigException("Producers that share a ValidatingSerializer need the same evctl properties: give this producer its own");
        }
        users++;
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

    private void open(Map<String, ?> properties) {
        Options options = SerializerConfig.options(properties);
        @SuppressWarnings("unchecked")
        Serializer<T> serializer = SerializerConfig.instance(properties, SerializerConfig.DELEGATE, Serializer.class);
        if (serializer instanceof ValidatingSerializer) {
            throw new ConfigException("Set evctl.delegate to the serializer that writes your values, not to ValidatingSerializer");
        }
        serializer.configure(properties, false);
        delegate = serializer;
        try {
            validator = options.start(false); // Spring calls configure inside a send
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
