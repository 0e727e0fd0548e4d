import java.io.*;
import java.time.Duration;
import java.util.*;

/** The driver of the Java client; see driver in clients_test.go. */
public final class Ask {
    public static void main(String[] args) throws Exception {
        Client client = new Client(args[0], Duration.ofMillis(Long.parseLong(args[1])));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] fields = line.split(" ");
            List<Client.KafkaRecord> records = Arrays.stream(fields).skip(1).map(Ask::parse).toList();
            for (int turn = 1; turn < Integer.parseInt(fields[0]); turn++) {
                ask(client, records);
            }
            System.out.println(ask(client, records));
        }
    }

    private static String ask(Client client, List<Client.KafkaRecord> records) throws InterruptedException {
        try {
            if (records.size() > 1) {
                return String.join(" ", client.validateBatch(records).stream().map(v -> v.valid() ? "valid" : rule(v.json())).toList());
            }
            client.validate(records.get(0).topic(), records.get(0).value(), records.get(0).headers(), records.get(0).key());
            return "valid";
        } catch (Client.InvalidRecord e) {
            return rule(e.getMessage());
        } catch (Client.ServerUnavailable e) {
            return "unavailable";
        } catch (Client.ValidationError e) {
            return "refused";
        }
    }

    private static Client.KafkaRecord parse(String text) {
        String[] parts = text.split(",", -1);
        List<Client.Header> headers = new ArrayList<>();
        for (int i = 2; i < parts.length; i += 2) {
            if (parts[i].equals("KEY")) {
                return new Client.KafkaRecord(parts[0], decode(parts[1]), headers, decode(parts[i + 1]));
            }
            headers.add(new Client.Header(parts[i], decode(parts[i + 1])));
        }
        return new Client.KafkaRecord(parts[0], decode(parts[1]), headers);
    }

    private static byte[] decode(String text) { return text.equals("-") ? null : Base64.getDecoder().decode(text); }

    private static String rule(String verdict) { return verdict.split("\"")[7]; }
}
