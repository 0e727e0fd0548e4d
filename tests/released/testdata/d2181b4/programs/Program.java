import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.evctl.InvalidRecordException;
import io.github.evctl.Mode;
import io.github.evctl.Outcome;
import io.github.evctl.Result;
import io.github.evctl.StartupException;
import io.github.evctl.ValidatingSerializer;
import io.github.evctl.Validator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A producer that was written against release 0.6. Do not adapt it to a later release. */
public final class Program {
    private Program() { }

    public static void main(String[] args) throws Exception {
        CompletableFuture<Outcome> reported = new CompletableFuture<>();
        Validator observing = Validator.options().bundle("contracts.zip").mode(Mode.OBSERVE)
            .timeout(Duration.ofMinutes(1)).queueSize(10).listener(reported::complete).start();

        try (ValidatingSerializer<byte[]> enforcing = new ValidatingSerializer<>()) {
            enforcing.configure(Map.of(
                "evctl.delegate", "org.apache.kafka.common.serialization.ByteArraySerializer",
                "evctl.bundle", "contracts.zip",
                "evctl.topics", "refunds=Refund",
                "evctl.unchecked", "logs.*",
                "evctl.require.all", "true",
                "evctl.timeout.ms", "60000"), false);
            send(enforcing, "orders", shipped(observing, 1));
            send(enforcing, "orders", shipped(observing, -1));
            send(enforcing, "refunds", "\110019b76da-a800-7000-8000-000000000001".getBytes(UTF_8));
            send(enforcing, "refunds", "\004no".getBytes(UTF_8));
            send(enforcing, "logs.web", "hello".getBytes(UTF_8));
            send(enforcing, "audit.logins", "hello".getBytes(UTF_8));
            send(enforcing, "shipments", "{}".getBytes(UTF_8));
        }

        observing.validate("orders", shipped(observing, -1), "o_1".getBytes(UTF_8), Map.of("source", "shop".getBytes(UTF_8)).entrySet());
        Outcome outcome = reported.get(1, TimeUnit.MINUTES);
        observing.close();
        String result = outcome.result().name().toLowerCase(Locale.ROOT);
        System.out.println(result + " " + observing.counts().get(Result.OBSERVED) + ": " + outcome.topic());

        try {
            Validator.options().bundle("missing.zip").start().close();
        } catch (StartupException error) {
            System.out.println("no start");
        }
    }

    private static byte[] shipped(Validator validator, int boxes) {
        return validator.envelope("order.shipped", 1)
            .aggregate("order", "o_1", 1)
            .producer("shop")
            .correlationId("r_1")
            .payload("{\"boxes\": " + boxes + "}")
            .build();
    }

    private static void send(ValidatingSerializer<byte[]> serializer, String topic, byte[] value) {
        try {
            System.out.println(Arrays.equals(serializer.serialize(topic, value), value) ? "valid" : "changed");
        } catch (InvalidRecordException error) {
            System.out.println(error.rule() + " " + error.violations().get(0).field());
        }
    }
}
