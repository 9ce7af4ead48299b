package dev.stator.server.security.sts;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The contents of a session token.
 *
 * <p>Format 1 has the role, the session's name, issuer and subject, the times, the policy, and then
 * the tags up to the end. The key of a transitive tag appears twice, first without its value.
 * Format 2 puts a marker, the audience, the calling session and padding before that. It is written
 * only if one of these is needed, since nodes of feature level 10 read only format 1.
 *
 * @param policy empty if there is none
 */
record SessionGrant(
        String roleArn,
        String sessionName,
        Assumer assumer,
        Instant issued,
        Instant expires,
        String policy,
        SessionTags tags) {
    /**
     * The first byte of format 2. Format 1 begins with the high byte of an ARN's length, which is
     * always lower.
     */
    private static final int FORMAT_2_MARKER = 0x64;

    private static final String MARKER_IN_BASE64 = "Z";
    private static final Base64.Encoder BASE64 = Base64.getEncoder().withoutPadding();

    /** The identity that has assumed the role. */
    sealed interface Assumer {}

    /** A user of the role's account. */
    record User(String name) implements Assumer {}

    /**
     * The subject of a web token.
     *
     * @param audience empty for the issuer's first audience
     */
    record Web(String issuer, String subject, String audience) implements Assumer {}

    /** A session of another role. */
    record Chain(SessionGrant caller) implements Assumer {}

    /** Returns the number of roles that were assumed one after the other, this one included. */
    int chainLength() {
        return assumer instanceof Chain(SessionGrant caller) ? caller.chainLength() + 1 : 1;
    }

    /** Returns who has assumed the first role of the chain. */
    Assumer firstAssumer() {
        return assumer instanceof Chain(SessionGrant caller) ? caller.firstAssumer() : assumer;
    }

    /** Returns what a chained session keeps of this one: enough to check whether it is revoked. */
    Chain asCaller() {
        return new Chain(
                new SessionGrant(roleArn, "", assumer, issued, expires, "", tags.withoutValues()));
    }

    static String formatOf(String text) {
        return text.startsWith(MARKER_IN_BASE64) ? "2" : "1";
    }

    /** Returns the grant in Base64, padded to a length. */
    String encode(int lengthMin) {
        try {
            String text = BASE64.encodeToString(bytes(0));
            return text.length() >= lengthMin
                    ? text
                    : BASE64.encodeToString(
                            bytes(Math.ceilDiv(3 * (lengthMin - text.length()), 4) + 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] bytes(int paddingBytes) throws IOException {
        Web web =
                switch (assumer) {
                    case User(String name) -> new Web("", name, "");
                    case Web own -> own;
                    case Chain _ -> new Web("", "", "");
                };
        byte[] callerBytes =
                assumer instanceof Chain(SessionGrant caller) ? caller.bytes(0) : new byte[0];
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        if (!web.audience.isEmpty() || callerBytes.length > 0 || paddingBytes > 0) {
            out.writeByte(FORMAT_2_MARKER);
            out.writeUTF(web.audience);
            out.writeShort(callerBytes.length);
            out.write(callerBytes);
            out.writeShort(paddingBytes);
            out.write(new byte[paddingBytes]);
        }
        out.writeUTF(roleArn);
        out.writeUTF(sessionName);
        out.writeUTF(web.issuer);
        out.writeUTF(web.subject);
        out.writeLong(issued.toEpochMilli());
        out.writeLong(expires.toEpochMilli());
        out.writeUTF(policy);
        for (Map.Entry<String, String> tag : tags.values().entrySet()) {
            if (tags.isTransitive(tag.getKey())) {
                out.writeUTF(tag.getKey());
                out.writeUTF("");
            }
            out.writeUTF(tag.getKey());
            out.writeUTF(tag.getValue());
        }
        return bytes.toByteArray();
    }

    /** Reads a text whose HMAC has been verified. */
    static SessionGrant decode(String text) {
        try {
            return read(Base64.getDecoder().decode(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SessionGrant read(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        String audience = "";
        byte[] callerBytes = {};
        if (bytes[0] == FORMAT_2_MARKER) {
            in.skipNBytes(1);
            audience = in.readUTF();
            callerBytes = in.readNBytes(in.readUnsignedShort());
            in.skipNBytes(in.readUnsignedShort());
        }
        String roleArn = in.readUTF();
        String sessionName = in.readUTF();
        Web web = new Web(in.readUTF(), in.readUTF(), audience);
        Assumer direct = web.issuer.isEmpty() ? new User(web.subject) : web;
        return new SessionGrant(
                roleArn,
                sessionName,
                callerBytes.length > 0 ? new Chain(read(callerBytes)) : direct,
                Instant.ofEpochMilli(in.readLong()),
                Instant.ofEpochMilli(in.readLong()),
                in.readUTF(),
                tags(in));
    }

    private static SessionTags tags(DataInputStream in) throws IOException {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Set<String> transitiveKeys = new HashSet<>();
        while (in.available() > 0) {
            String key = in.readUTF();
            if (values.put(key, in.readUTF()) != null) {
                transitiveKeys.add(key);
            }
        }
        return new SessionTags(values, transitiveKeys);
    }
}
