package dev.stator.archive.objects;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A secret of 256 bits that encrypts blocks with AES-GCM. Each object has a key of its own, derived
 * from the secret and its name. A nonce is a keyed hash of all that it protects, so two different
 * blocks do not share one even where two writers race for a name, and no randomness is needed.
 */
public final class ArchiveKey {
    public static final int BYTES = 32;

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    /** What encryption adds to a payload. */
    static final int OVERHEAD_BYTES = NONCE_BYTES + TAG_BYTES;

    private final byte[] secret;
    private final long id;

    public ArchiveKey(byte[] secret) {
        if (secret.length != BYTES) {
            throw new IllegalArgumentException("a key of " + secret.length + " bytes");
        }
        this.secret = secret.clone();
        this.id = ByteBuffer.wrap(derive(secret, "id")).getLong();
    }

    /**
     * Returns the id that names the key in blocks and messages. It reveals nothing about the
     * secret.
     */
    public long id() {
        return id;
    }

    /** Returns nonce, ciphertext and tag. The context is authenticated and not stored. */
    byte[] encrypt(String name, byte[] context, ByteBuffer payload) {
        Mac mac = mac(derive(secret, "nonce " + name));
        mac.update(context);
        mac.update(payload.duplicate());
        byte[] nonce = mac.doFinal();
        ByteBuffer out = ByteBuffer.allocate(payload.remaining() + OVERHEAD_BYTES);
        out.put(nonce, 0, NONCE_BYTES);
        try {
            cipher(Cipher.ENCRYPT_MODE, name, nonce, context).doFinal(payload, out);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return out.array();
    }

    ByteBuffer decrypt(String name, byte[] context, ByteBuffer encrypted)
            throws DamagedObjectException {
        byte[] nonce = new byte[NONCE_BYTES];
        encrypted.get(nonce);
        ByteBuffer out = ByteBuffer.allocate(encrypted.remaining() - TAG_BYTES);
        try {
            cipher(Cipher.DECRYPT_MODE, name, nonce, context).doFinal(encrypted, out);
        } catch (AEADBadTagException _) {
            throw new DamagedObjectException(name, "a block fails its authentication");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return out.flip();
    }

    private Cipher cipher(int mode, String name, byte[] nonce, byte[] context)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(derive(secret, "key " + name), "AES"),
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(context);
        return cipher;
    }

    private static byte[] derive(byte[] secret, String label) {
        return mac(secret).doFinal(label.getBytes(US_ASCII));
    }

    private static Mac mac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
