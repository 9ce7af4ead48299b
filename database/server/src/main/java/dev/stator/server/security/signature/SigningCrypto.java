package dev.stator.server.security.signature;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes hashes and signatures, and caches signing keys. Owned by one thread. */
final class SigningCrypto {
    private static final String HMAC = "HmacSHA256";
    private static final int CACHED_KEYS_MAX = 512;

    private final MessageDigest sha256;

    /** The cache of signing keys, which evicts the least recently used. */
    private final Map<Scope, DerivedKey> keys =
            new LinkedHashMap<>(16, 0.75f, true) {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Scope, DerivedKey> eldest) {
                    return size() > CACHED_KEYS_MAX;
                }
            };

    SigningCrypto() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");

        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java has SHA-256", missing);
        }
    }

    /**
     * What a signing key is derived for.
     *
     * @param date of the form yyyymmdd
     */
    record Scope(String accessKeyId, String date, String region, String service) {}

    /**
     * A signing key with the secret that it was derived from, so that a replaced secret is
     * detected.
     */
    private record DerivedKey(String secret, Mac mac) {}

    byte[] sha256(byte[] data, int offset, int length) {
        sha256.update(data, offset, length);
        return sha256.digest();
    }

    String hexSha256(byte[] data, int offset, int length) {
        return HexFormat.of().formatHex(sha256(data, offset, length));
    }

    /** The signature of a text whose characters are bytes, in hexadecimal. */
    String sign(String text, String secret, Scope scope) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return HexFormat.of().formatHex(macOf(secret, scope).doFinal(bytes));
    }

    byte[] sign(CanonicalText text, String secret, Scope scope) {
        Mac mac = macOf(secret, scope);
        mac.update(text.bytes(), 0, text.length());
        return mac.doFinal();
    }

    private Mac macOf(String secret, Scope scope) {
        DerivedKey derived = keys.get(scope);
        if (derived == null || !derived.secret.equals(secret)) {
            derived = new DerivedKey(secret, mac(derive(secret, scope)));
            keys.put(scope, derived);
        }
        return derived.mac;
    }

    private static byte[] derive(String secret, Scope scope) {
        byte[] key = ("AWS4" + secret).getBytes(StandardCharsets.UTF_8);
        key = hmac(key, scope.date);
        key = hmac(key, scope.region);
        key = hmac(key, scope.service);
        return hmac(key, SigV4Verifier.TERMINATOR);
    }

    private static byte[] hmac(byte[] key, String text) {
        return mac(key).doFinal(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static Mac mac(byte[] key) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            return mac;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java has HmacSHA256", missing);
        }
    }
}
