import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.HexFormat;
import org.apache.avro.AvroTypeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;

/**
 * Reads lines of a writer's schema, a reader's schema and records in hex, separated by tabs.
 * Prints a line for each, with 1 for a record that the reader can read and 0 for the others.
 * The line is a dash if a schema has an invalid default.
 */
public class Read {
  public static void main(String[] args) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = in.readLine()) != null; ) {
      var parts = line.split("\t", -1);
      GenericDatumReader<Object> reader;
      try {
        reader = new GenericDatumReader<>(new Schema.Parser().parse(parts[0]), new Schema.Parser().parse(parts[1]));
      } catch (AvroTypeException e) {
        System.out.println("-");
        continue;
      }
      var verdicts = new StringBuilder();
      for (int i = 2; i < parts.length; i++) {
        try {
          reader.read(null, DecoderFactory.get().binaryDecoder(HexFormat.of().parseHex(parts[i]), null));
          verdicts.append(1);
        } catch (AvroTypeException e) {
          verdicts.append(0);
        }
      }
      System.out.println(verdicts);
    }
  }
}
