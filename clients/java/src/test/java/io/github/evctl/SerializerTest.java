package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;

/** The serializer and its properties. The tests in tests/validation/clients send to a broker. */
public class SerializerTest extends Fixture {
    private final ValidatingSerializer<String> serializer = new ValidatingSerializer<>();
    private final Map<String, Object> properties = new HashMap<>(Map.of(
        "evctl.bundle", bundle.toString(), "evctl.delegate", StringSerializer.class.getName(), "evctl.topics", "a=order.paid, orders=order.paid",
        "evctl.timeout.ms", String.valueOf(PATIENCE.toMillis())));

    /** Names a schema that no bundle has. */
    public static final class AddsSchemaId extends StringSerializer {
        @Override
        public byte[] serialize(String topic, Headers headers, String data) {
            byte[] id = new byte[17];
            id[0] = 1;
            headers.add("__value_schema_id", id);
            return serialize(topic, data);
        }
    }

    private static final class NeedsClusterId extends StringSerializer implements ClusterResourceListener {
        private String clusterId;

        @Override
        public void onUpdate(ClusterResource cluster) {
            clusterId = cluster.clusterId();
        }
    }

    /** Records the results. */
    public static final class Metrics implements Listener {
        static final List<Result> RESULTS = new CopyOnWriteArrayList<>();

        @Override
        public void onResult(Outcome outcome) {
            RESULTS.add(outcome.result());
        }
    }

    @Test
    public void theBundleMayBeOnTheClassPath() throws Exception {
        properties.put("evctl.bundle", "classpath:contracts.zip");
        properties.put("evctl.folder", FOLDER.newFolder().toString());
        try (URLClassLoader application = new URLClassLoader(new URL[] {bundle.getParent().toUri().toURL()}); serializer) {
            Thread.currentThread().setContextClassLoader(application); // each test has its own thread
            serializer.configure(properties, false);
            assertArrayEquals(VALID.getBytes(UTF_8), serializer.serialize("orders", new RecordHeaders().add("empty", null), VALID));
            assertThrows(InvalidRecordException.class, () -> serializer.serialize("orders", INVALID));
        }
    }

    @Test
    public void headersOfTheDelegateAreChecked() {
        properties.put("evctl.delegate", AddsSchemaId.class);
        List<Outcome> outcomes = new CopyOnWriteArrayList<>();
        properties.put("evctl.listener", (Listener) outcomes::add);
        try (serializer) {
            serializer.configure(properties, false);
            serializer.serialize("orders", new RecordHeaders(), VALID);
        }
        assertEquals(List.of("envelope/header-known"), outcomes.get(0).warnings());
    }

    @Test
    public void theDelegateGetsTheClusterId() {
        NeedsClusterId delegate = new NeedsClusterId();
        properties.put("evctl.delegate", delegate);
        try (serializer) {
            serializer.configure(properties, false);
            serializer.onUpdate(new ClusterResource("shop"));
        }
        assertEquals("shop", delegate.clusterId);
    }

    @Test
    public void uncheckedTopicsPass() {
        properties.put("evctl.unchecked", "cache, audit.*");
        try (ValidatingSerializer<String> started = ValidatingSerializer.start(properties)) {
            started.serialize("audit.jobs", "text");
            started.serialize("cache", null);
            assertThrows(InvalidRecordException.class, () -> started.serialize("other", "text"));
        }
    }

    @Test
    public void aMisspeltSubjectFailsAtStartUp() {
        properties.put("evctl.topics", "orders=order.piad");
        ValidatingSerializer.start(properties).close();
        properties.put("evctl.require.all", "true");
        assertThrows(StartupException.class, () -> serializer.configure(properties, false));
        for (Mode mode : Mode.values()) {
            properties.put("evctl.mode", mode);
            StartupException error = assertThrows(StartupException.class, () -> ValidatingSerializer.start(properties));
            assertTrue(error.getMessage(), error.getMessage().contains("order.piad"));
        }
    }

    @Test
    public void observingReportsToTheNamedListener() throws Exception {
        properties.put("evctl.mode", "observe");
        properties.put("evctl.listener", Metrics.class.getName());
        try (serializer) {
            serializer.configure(properties, false);
            assertArrayEquals(INVALID.getBytes(UTF_8), serializer.serialize("orders", INVALID));
            awaitAny(Metrics.RESULTS);
        }
        assertEquals(List.of(Result.OBSERVED), Metrics.RESULTS);
    }

    // Spring configures a serializer inside the first send.
    @Test
    public void observingSendsAlthoughTheChildCannotStart() throws Exception {
        properties.put("evctl.mode", "observe");
        properties.put("evctl.require.all", true);
        for (String name : List.of("missing.zip", "classpath:missing.zip")) {
            List<Outcome> outcomes = new CopyOnWriteArrayList<>();
            properties.put("evctl.bundle", name);
            properties.put("evctl.listener", (Listener) outcomes::add);
            try (serializer) {
                serializer.configure(properties, false);
                assertArrayEquals(VALID.getBytes(UTF_8), serializer.serialize("orders", VALID));
                awaitAny(outcomes);
            }
            String reason = outcomes.get(0).error().getMessage();
            assertTrue(reason, reason.contains(name));
        }
    }

    @Test
    public void aSharedInstanceRefusesOtherSettings() {
        properties.put("evctl.mode", "observe");
        try (serializer) {
            serializer.configure(properties, false);
            properties.put("evctl.mode", "enforce");
            assertThrows(ConfigException.class, () -> serializer.configure(properties, false));
        }
    }

    @Test
    public void producersMayShareAnInstance() {
        serializer.configure(properties, false);
        properties.put("transactional.id", "second");
        serializer.configure(properties, false);
        serializer.close();
        serializer.serialize("orders", VALID);
        serializer.close();
        noChildIsLeft();
        serializer.configure(properties, false);
        serializer.serialize("orders", VALID);
        serializer.close();
    }

    @Test
    public void closingAProducerEndsItsChild() throws Exception {
        try (ServerSocket silentBroker = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            properties.put("bootstrap.servers", "127.0.0.1:" + silentBroker.getLocalPort());
            properties.put("request.timeout.ms", "100"); // close waits that long for the broker
            properties.put("key.serializer", StringSerializer.class.getName());
            properties.put("value.serializer", ValidatingSerializer.class.getName());
            for (int i = 0; i < 2; i++) {
                KafkaProducer<String, String> producer = new KafkaProducer<>(properties);
                child();
                producer.close(Duration.ZERO);
            }
        }
    }

    @Test
    public void aBadPropertyIsNamed() {
        Map.of("evctl.mdoe", "observe", "evctl.mode", "watch", "evctl.topics", "orders", "evctl.timeout.ms", "0", "evctl.queue.size", "many",
            "evctl.listener", "java.lang.String", "evctl.delegate", ValidatingSerializer.class.getName(), "evctl.require.all", "yes"
        ).forEach((name, value) -> {
            Map<String, Object> bad = new HashMap<>(properties);
            bad.put(name, value);
            ConfigException error = assertThrows(ConfigException.class, () -> serializer.configure(bad, false));
            assertTrue(error.getMessage(), error.getMessage().contains(name));
        });
        assertThrows(ConfigException.class, () -> serializer.configure(properties, true));
    }

    // Closing waits only briefly for a child that is still starting.
    private static void awaitAny(List<?> reports) throws InterruptedException {
        while (reports.isEmpty()) {
            Thread.sleep(10);
        }
    }
}
