package dev.stator.server.config;

import java.util.Objects;

/** The version of this program, as its jar states it. */
public final class ProgramVersion {
    public static final String TEXT =
            Objects.requireNonNullElse(
                    ProgramVersion.class.getPackage().getImplementationVersion(),
                    "(built from source)");

    private ProgramVersion() {}
}
