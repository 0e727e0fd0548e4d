import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.evctl.EnvelopeBuilder;
import io.github.evctl.InvalidRecordException;
import io.github.evctl.NoVerdictException;
import io.github.evctl.Validator;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Drives the public API of the Java library for the tests in tests/validation/clients. */
public final class Drive {
    private static final BufferedReader IN = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private static final PrintStream OUT = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);

    private record Line(String topic, boolean keyKnown, byte[] key, byte[] value, List<Map.Entry<String, byte[]>> headers) {
        static Line parse(String text) {
            String[] fields = text.split("\t", -1);
            List<Map.Entry<String, byte[]>> headers = new ArrayList<>();
            for (int i = 3; i + 1 < fields.length; i += 2) {
                headers.add(new AbstractMap.SimpleImmutableEntry<>(fields[i], decode(fields[i + 1])));
            }
            boolean keyKnown = !fields[1].equals("?");
            return new Line(fields[0], keyKnown, keyKnown ? decode(fields[1]) : null, decode(fields[2]), headers);
        }

        static byte[] decode(String field) {
            return field.equals("-") ? null : Base64.getDecoder().decode(field);
        }
    }

    private interface Action {
        void run(Line line) throws Exception;
    }

    private Drive() { }

    public static void main(String[] args) throws Exception {
        if (args[0].equals("send")) {
            send(args[1], args[2]);
            return;
        }
        try (Validator validator = Validator.options().bundle(args[1]).registry(System.getenv("DRIVER_REGISTRY")).start()) {
            switch (args[0]) {
                case "verdicts" -> eachLine("valid", line -> validate(validator, line));
                case "envelopes" -> envelopes(validator);
                case "repeat" -> repeat(validator, Line.parse(IN.readLine()), Integer.parseInt(args[2]));
                default -> throw new IllegalArgumentException("unknown command " + args[0]);
            }
        }
    }

    private static void eachLine(String success, Action action) throws Exception {
        for (String text = IN.readLine(); text != null; text = IN.readLine()) {
            try {
                action.run(Line.parse(text));
                OUT.println(success);
            } catch (InvalidRecordException e) {
                OUT.println("invalid " + e.rule() + " " + e.field());
            } catch (NoVerdictException e) {
                OUT.println("unchecked");
            }
        }
    }

    private static void validate(Validator validator, Line line) {
        if (line.keyKnown()) {
            validator.validate(line.topic(), line.value(), line.key(), line.headers());
        } else {
            validator.validate(line.topic(), line.value(), line.headers());
        }
    }

    private static void repeat(Validator validator, Line line, int times) {
        for (int i = 0; i < times; i++) {
            validate(validator, line);
        }
    }

    private static void envelopes(Validator validator) {
        String payload = "{\"order_id\":\"o_1 \\\"\u00e9\\\"\",\"amount_minor\":7,\"currency\":\"EUR\"}";
        List<EnvelopeBuilder> events = List.of(
            validator.envelope("order.paid", 1).payload(payload),
            validator.envelope("order.paid", 1).payload(payload).writerEpoch(1).originRegion("eu-west-1"),
            validator.envelope("order.counted", 1).payload(new byte[] {0x0a}));
        for (EnvelopeBuilder event : events) {
            event.aggregate("order", "o_1", 1).producer("orders").correlationId("c");
            OUT.println(Base64.getEncoder().encodeToString(event.build()));
        }
    }

    private static void send(String bundle, String broker) throws Exception {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", broker);
        properties.put("key.serializer", "org.apache.kafka.common.serialization.ByteArraySerializer");
        properties.put("value.serializer", "io.github.evctl.ValidatingSerializer");
        properties.put("evctl.delegate", "org.apache.kafka.common.serialization.ByteArraySerializer");
        properties.put("evctl.bundle", bundle);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(properties)) {
            eachLine("sent", line -> {
                ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(line.topic(), line.key(), line.value());
                line.headers().forEach(header -> record.headers().add(header.getKey(), header.getValue()));
                producer.send(record).get();
            });
        }
    }
}
