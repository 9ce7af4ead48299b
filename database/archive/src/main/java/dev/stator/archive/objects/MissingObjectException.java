package dev.stator.archive.objects;

import java.io.IOException;

/** The object store has answered that it has no object of a name. */
public final class MissingObjectException extends IOException {
    private static final long serialVersionUID = 1;

    private final String name;

    public MissingObjectException(String name) {
        super("the object " + name + " is missing");
        this.name = name;
    }

    public String name() {
        return name;
    }
}
