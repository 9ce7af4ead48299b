package dev.stator.server.config;

import dev.stator.interchange.command.VersionLines;

/** The version of this program, as its jar states it. */
public final class ProgramVersion {
    public static final String TEXT = VersionLines.versionOf(ProgramVersion.class);
    public static final String COMMIT = VersionLines.commitOf(ProgramVersion.class);

    private ProgramVersion() {}
}
