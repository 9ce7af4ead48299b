package dev.stator.protocol.importexport;

import java.util.Arrays;
import java.util.Optional;

/**
 * The objects that an export writes or an import reads.
 *
 * @param owner the account that the request expects to have the bucket
 */
public record BucketPath(String bucket, Optional<String> owner, Optional<String> prefix) {
    /**
     * Returns whether a key means the same as an object's name, a path and a URL. Its parts lie
     * between single slashes, are neither "." nor "..", and have no backslash or control character.
     */
    public static boolean isPlainKey(String key) {
        return key.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c))
                && Arrays.stream(key.split("/", -1))
                        .noneMatch(part -> part.isEmpty() || part.equals(".") || part.equals(".."));
    }

    /**
     * Returns the prefix without leading and repeated slashes, which folders and MinIO cannot have.
     */
    public String keyPrefix() {
        return prefix.orElse("").replaceAll("(?<![^/])/", "");
    }

    public boolean hasExtraSlashes() {
        return !keyPrefix().equals(prefix.orElse(""));
    }

    /** Returns the prefix as a folder: empty, or with a slash at its end. */
    public String folder() {
        String given = keyPrefix();
        return given.isEmpty() || given.endsWith("/") ? given : given + "/";
    }

    /** Returns whether the prefix can begin a {@linkplain #isPlainKey plain key} as a folder. */
    public boolean isPlain() {
        return isPlainKey(folder() + "x");
    }
}
