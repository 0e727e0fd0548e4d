import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;

/** Native SCHEMA EVENT N: validates the parsed event N times with networknt's validator. */
public final class Native {
    public static void main(String[] args) throws Exception {
        JsonSchema schema = JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V7).getSchema(args[0]);
        JsonNode event = new ObjectMapper().readTree(args[1]);
        for (int turns = Integer.parseInt(args[2]); turns > 0; turns--) {
            if (!schema.validate(event).isEmpty()) {
                throw new AssertionError(schema.validate(event));
            }
        }
    }
}
