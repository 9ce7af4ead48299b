package dev.stator.server.endpoint.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.zip.GZIPOutputStream;

/**
 * A file of the console, ready to be sent.
 *
 * @param entityTag changes with the content
 * @param policy the content security policy that goes with it
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, never changed.
public record SiteFile(
        String contentType, String entityTag, String policy, byte[] plain, byte[] gzipped) {

    static SiteFile of(String contentType, String policy, byte[] content) {
        ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(gzipped)) {
            out.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String tag = "W/\"" + sha256(content) + "\"";
        return new SiteFile(contentType, tag, policy, content, gzipped.toByteArray());
    }

    /** Returns the digest in Base64. */
    static String sha256(byte[] content) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java has SHA-256", e);
        }
    }
}
