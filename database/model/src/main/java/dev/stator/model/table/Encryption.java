package dev.stator.model.table;

import org.jspecify.annotations.Nullable;

/**
 * Which key a table's owner wants its data at rest to be encrypted with. The server keeps and shows
 * it; it encrypts nothing by itself.
 *
 * @param keyArn null for the service's own key, which tables have unless their owner asks for more
 * @param change null unless another key is about to take its place
 */
public record Encryption(@Nullable String keyArn, @Nullable Change change) {
    public static final Encryption NONE = new Encryption(null, null);

    /**
     * A pending change of the key.
     *
     * @param keyArn null for the service's own key
     */
    public record Change(@Nullable String keyArn) {}

    public static Encryption with(@Nullable String keyArn) {
        return new Encryption(keyArn, null);
    }

    public Encryption changingTo(@Nullable String newKeyArn) {
        return new Encryption(keyArn, new Change(newKeyArn));
    }

    /** Returns the setting after its pending change, if any. */
    public Encryption withChangeApplied() {
        return change == null ? this : with(change.keyArn);
    }
}
