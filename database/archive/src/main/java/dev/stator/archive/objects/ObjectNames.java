package dev.stator.archive.objects;

import java.util.regex.Pattern;

/**
 * The rules for the arguments of an {@link ObjectStore}. A name consists of segments, separated by
 * slashes. A segment has ASCII letters, digits, dots, underscores and hyphens, and does not begin
 * with a dot. No object's name may equal the leading segments of another's.
 */
public final class ObjectNames {
    private static final int LENGTH_MAX = 512;
    private static final Pattern NAME = Pattern.compile("[\\w-][\\w.-]*(/[\\w-][\\w.-]*)*");

    private ObjectNames() {}

    /** Returns whether an object can have this name. Listings omit files with invalid names. */
    public static boolean isValid(String name) {
        return name.length() <= LENGTH_MAX && NAME.matcher(name).matches();
    }

    public static void check(String name) {
        if (!isValid(name)) {
            throw new IllegalArgumentException("not a name of an object: " + name);
        }
    }

    public static void checkCreate(String name, byte[] bytes) {
        check(name);
        if (bytes.length > ObjectStore.OBJECT_BYTES_MAX) {
            throw new IllegalArgumentException(name + " would have " + bytes.length + " bytes");
        }
    }

    public static void checkRange(String name, long offset, int length) {
        check(name);
        if (offset < 0 || length < 1 || length > ObjectStore.OBJECT_BYTES_MAX) {
            throw new IllegalArgumentException(length + " bytes at " + offset + " of " + name);
        }
    }

    public static void checkList(String prefix, int limit) {
        check(prefix + "x");
        if (limit < 1 || limit > ObjectStore.LIST_MAX) {
            throw new IllegalArgumentException("a list of " + limit + " objects");
        }
    }
}
