package io.stoker.cli.verb.ssh;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A message of SSH, whose fields (RFC 4251, section 5) are read in order.
final class SshMessage {
    private final ByteBuffer fields;
    private final int type;

    SshMessage(byte[] payload) {
        this.fields = ByteBuffer.wrap(payload);
        this.type = fields.get() & 0xff;
    }

    int type() {
        return type;
    }

    boolean bool() {
        return fields.get() != 0;
    }

    int integer() {
        return fields.getInt();
    }

    byte[] bytes() {
        byte[] bytes = new byte[Math.clamp(integer(), 0, fields.remaining())];
        fields.get(bytes);
        return bytes;
    }

    String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    static byte[] payload(int type, Object... fields) {
        byte[] encoded = encode(fields);
        return ByteBuffer.allocate(1 + encoded.length).put((byte) type).put(encoded).array();
    }

    /// @param fields booleans, integers, and strings as texts or bytes
    static byte[] encode(Object... fields) {
        var out = new ByteArrayOutputStream();
        for (Object field : fields) {
            switch (field) {
                case Boolean bool -> out.write(bool ? 1 : 0);
                case Integer number ->
                        out.writeBytes(ByteBuffer.allocate(4).putInt(number).array());
                case byte[] bytes -> {
                    out.writeBytes(encode(bytes.length));
                    out.writeBytes(bytes);
                }
                default ->
                        out.writeBytes(encode(field.toString().getBytes(StandardCharsets.UTF_8)));
            }
        }
        return out.toByteArray();
    }
}
