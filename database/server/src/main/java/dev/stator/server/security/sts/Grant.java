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
 * What a session's token holds.
 *
 * <p>Form 1 has the role, the session's name, issuer and subject, the times, the policy, and then
 * the tags up to the end. The key of a transitive tag stands twice, first without its value. Form 2
 * puts a mark, the audience, the calling session and padding before that. It is written only where
 * one of these is needed, since nodes of feature level 10 read form 1 alone.
 *
 * @param policy empty if there is none
 */
record Grant(
        String roleArn,
        String sessionName,
        Origin origin,
        Instant issued,
        Instant expires,
        String policy,
        SessionTags tags) {
    /** Form 1 begins with the high byte of an ARN's length, which is lower. */
    private static final int MARK_OF_FORM_2 = 0x64;

    private static final String MARK_IN_BASE64 = "Z";
    private static final Base64.Encoder BASE64 = Base64.getEncoder().withoutPadding();

    /** Who has assumed the role. */
    sealed interface Origin {}

    /** A user of the role's account. */
    record User(String name) implements Origin {}

    /**
     * @param audience empty for the issuer's first
     */
    record Web(String issuer, String subject, String audience) implements Origin {}

    /** A session of another role. */
    record Chain(Grant caller) implements Origin {}

    /** Returns the number of roles that were assumed one after the other, this one included. */
    int chainLength() {
        return origin instanceof Chain(Grant caller) ? caller.chainLength() + 1 : 1;
    }

    /** Returns who has assumed the first role of the chain. */
    Origin firstOrigin() {
        return origin instanceof Chain(Grant caller) ? caller.firstOrigin() : origin;
    }

    /** Returns what a chained session keeps of this one: enough to tell whether it is revoked. */
    Chain asCaller() {
        return new Chain(new Grant(roleArn, "", origin, issued, expires, "", tags.withoutValues()));
    }

    static String formOf(String text) {
        return text.startsWith(MARK_IN_BASE64) ? "2" : "1";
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
                switch (origin) {
                    case User(String name) -> new Web("", name, "");
                    case Web own -> own;
                    case Chain _ -> new Web("", "", "");
                };
        byte[] ofCaller = origin instanceof Chain(Grant caller) ? caller.bytes(0) : new byte[0];
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        if (!web.audience.isEmpty() || ofCaller.length > 0 || paddingBytes > 0) {
            out.writeByte(MARK_OF_FORM_2);
            out.writeUTF(web.audience);
            out.writeShort(ofCaller.length);
            out.write(ofCaller);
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
    static Grant decode(String text) {
        try {
            return read(Base64.getDecoder().decode(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Grant read(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        String audience = "";
        byte[] ofCaller = {};
        if (bytes[0] == MARK_OF_FORM_2) {
            in.skipNBytes(1);
            audience = in.readUTF();
            ofCaller = in.readNBytes(in.readUnsignedShort());
            in.skipNBytes(in.readUnsignedShort());
        }
        String roleArn = in.readUTF();
        String sessionName = in.readUTF();
        Web web = new Web(in.readUTF(), in.readUTF(), audience);
        Origin direct = web.issuer.isEmpty() ? new User(web.subject) : web;
        return new Grant(
                roleArn,
                sessionName,
                ofCaller.length > 0 ? new Chain(read(ofCaller)) : direct,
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
