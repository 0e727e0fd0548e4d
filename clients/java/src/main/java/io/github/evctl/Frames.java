package io.github.evctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The frames of {@code evctl serve --stdio}. See docs/reference/serve.md. */
final class Frames {
    /** Stands for a key that the caller cannot know. It is compared by identity. */
    static final byte[] UNKNOWN_KEY = new byte[0];
    /** The warning for a record that passes without a check: a dead letter, or a record of an unchecked topic. */
    static final Violation EXEMPT = new Violation("envelope/payload-unchecked", "", "");

    private static final int NULL_LENGTH = -1;
    private static final int UNKNOWN_LENGTH = -2;
    private static final int LARGEST_ANSWER = 64 << 20;

    private Frames() { }

    /** Returns a request with its length. The request shares no memory with the arguments. */
    static byte[] request(String topic, byte[] value, byte[] key, Iterable<Map.Entry<String, byte[]>> headers) {
        List<byte[]> fields = new ArrayList<>();
        fields.add(topic.getBytes(UTF_8));
        fields.add(value);
        fields.add(key);
        for (Map.Entry<String, byte[]> header : headers) {
            fields.add(header.getKey().getBytes(UTF_8));
            fields.add(header.getValue());
        }
        int size = 0;
        for (byte[] field : fields) {
            size += Integer.BYTES + (field == null ? 0 : field.length);
        }
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
        for (byte[] field : fields) {
            if (field == null) {
                frame.putInt(NULL_LENGTH);
            } else {
                frame.putInt(field == UNKNOWN_KEY ? UNKNOWN_LENGTH : field.length).put(field);
            }
        }
        return frame.array();
    }

    /** Reads the fields of one frame. A null field becomes the empty string. */
    static List<String> read(DataInputStream in) throws IOException {
        int left = in.readInt();
        List<String> fields = new ArrayList<>();
        while (left != 0) {
            if (left < Integer.BYTES || left > LARGEST_ANSWER) {
                throw new IOException("the output is not a frame");
            }
            int length = Math.max(in.readInt(), 0);
            left -= Integer.BYTES;
            if (length > left) {
                throw new IOException("a field is longer than its frame");
            }
            byte[] field = new byte[length];
            in.readFully(field);
            fields.add(new String(field, UTF_8));
            left -= length;
        }
        return fields;
    }

    /** Returns the violations that follow the kind of an answer. */
    static List<Violation> violations(List<String> answer) {
        List<Violation> violations = new ArrayList<>();
        for (int i = 1; i + 2 < answer.size(); i += 3) {
            violations.add(new Violation(answer.get(i), answer.get(i + 1), answer.get(i + 2)));
        }
        return violations;
    }
}
