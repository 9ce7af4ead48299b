package dev.stator.archive.objects;

import java.io.IOException;

/** An object does not have the bytes with which it was created under its name. */
public final class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1;

    private final String name;

    public DamagedObjectException(String name, String what) {
        super("the object " + name + " is damaged: " + what);
        this.name = name;
    }

    public static DamagedObjectException endsBefore(String name, long end) {
        return new DamagedObjectException(name, "it ends before byte " + end);
    }

    public static DamagedObjectException tooLarge(String name, long sizeBytes) {
        return new DamagedObjectException(name, "it has " + sizeBytes + " bytes");
    }

    public String name() {
        return name;
    }
}
