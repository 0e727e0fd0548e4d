import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates Kafka records through {@code evctl serve}. Thread-safe. Needs only Java 17. */
public final class Client {
    public record Header(String key, byte[] value) {}

    private static final byte[] UNKNOWN_KEY = {}; // compared by identity

    /** A null value is a tombstone. A null key is a record without a key. */
    public record KafkaRecord(String topic, byte[] value, List<Header> headers, byte[] key) {
        /** A record whose key is not checked. */
        public KafkaRecord(String topic, byte[] value, List<Header> headers) { this(topic, value, headers, UNKNOWN_KEY); }
    }

    public record Verdict(String json) {
        public boolean valid() { return json.equals("{\"valid\":true}"); }
    }

    /** The base of the client's errors. By itself, it means that the server refused the request. */
    @SuppressWarnings("serial")
    public static class ValidationError extends Exception {
        ValidationError(String message, Throwable cause) { super(message, cause); }
    }

    /** The message is the verdict, in JSON. */
    @SuppressWarnings("serial")
    public static final class InvalidRecord extends ValidationError {
        InvalidRecord(Verdict verdict) { super(verdict.json(), null); }
    }

    /** The server did not respond, so nothing was checked. The next call connects again. */
    @SuppressWarnings("serial")
    public static final class ServerUnavailable extends ValidationError {
        ServerUnavailable(IOException cause) { super("the validation server is unavailable: " + cause, cause); }
    }

    // The JDK has no JSON parser. This pattern cannot match inside a string, where quotes are escaped.
    private static final Pattern BETWEEN_VERDICTS = Pattern.compile(",(?=\\{\"valid\":)");

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();
    private final URI uri;
    private final Duration timeout;

    /** The address is 127.0.0.1:PORT, because the JDK's HTTP client cannot use a Unix socket. */
    public Client(String address, Duration timeout) {
        this.uri = URI.create("http://" + address + "/v1/validate/batch");
        this.timeout = timeout;
        if (uri.getPort() < 0) {
            throw new IllegalArgumentException(address + ": want 127.0.0.1:PORT");
        }
    }

    /** Validates a record without checking its key. */
    public void validate(String topic, byte[] value, List<Header> headers) throws ValidationError, InterruptedException {
        validate(topic, value, headers, UNKNOWN_KEY);
    }

    /** Throws a ValidationError unless the record is valid. */
    public void validate(String topic, byte[] value, List<Header> headers, byte[] key) throws ValidationError, InterruptedException {
        Verdict verdict = validateBatch(List.of(new KafkaRecord(topic, value, headers, key))).get(0);
        if (!verdict.valid()) {
            throw new InvalidRecord(verdict);
        }
    }

    /** Returns the verdicts of at most 1,000 records, in order. */
    public List<Verdict> validateBatch(List<KafkaRecord> records) throws ValidationError, InterruptedException {
        if (records.isEmpty()) {
            return List.of();
        }
        HttpResponse<String> response = post("{\"records\":" + array(records.stream().map(Client::encode)) + "}");
        int status = response.statusCode();
        String text = response.body();
        boolean hasVerdicts = (status == 200 || status == 422) && text.startsWith("{\"valid\":");
        if (!hasVerdicts) {
            throw new ValidationError("the validation server responded with " + status + ": " + text, null);
        }
        String verdicts = text.substring(text.indexOf('[') + 1, text.lastIndexOf(']'));
        return BETWEEN_VERDICTS.splitAsStream(verdicts).map(Verdict::new).toList();
    }

    private HttpResponse<String> post(String body) throws ServerUnavailable, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(timeout).POST(HttpRequest.BodyPublishers.ofString(body)).build();
        for (int attempt = 1; ; attempt++) { // a second attempt is for a restart, or a closed idle connection
            try {
                return http.send(request, HttpResponse.BodyHandlers.ofString());
            } catch (IOException e) {
                if (attempt == 2 || e instanceof HttpTimeoutException) {
                    throw new ServerUnavailable(e);
                }
            }
        }
    }

    private static String encode(KafkaRecord record) {
        String headers = array(record.headers().stream().map(h -> "{\"key\":" + quote(h.key()) + ",\"value\":" + base64(h.value()) + "}"));
        String key = record.key() == UNKNOWN_KEY ? "" : ",\"key\":" + base64(record.key());
        return "{\"topic\":" + quote(record.topic()) + key + ",\"headers\":" + headers + ",\"value\":" + base64(record.value()) + "}";
    }

    private static String array(Stream<String> items) {
        return items.collect(Collectors.joining(",", "[", "]"));
    }

    private static String base64(byte[] value) {
        return value == null ? "null" : '"' + Base64.getEncoder().encodeToString(value) + '"';
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            boolean needsEscape = c < ' ' || c == '"' || c == '\\';
            quoted.append(needsEscape ? String.format("\\u%04x", (int) c) : c);
        }
        return quoted.append('"').toString();
    }
}
