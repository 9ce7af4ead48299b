package dev.stator.archive.compaction;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import java.io.IOException;

/** An object that is missing or altered. */
record BadObject(String name, Kind kind, String detail) {
    /**
     * Returns the bad object that an exception names.
     *
     * @throws IOException the given one, if it names none: the store is down, or the key is wrong
     */
    static BadObject of(IOException e) throws IOException {
        String detail = String.valueOf(e.getMessage());
        return switch (e) {
            case MissingObjectException missing ->
                    new BadObject(missing.name(), Kind.OBJECT_MISSING, detail);
            case DamagedObjectException damaged ->
                    new BadObject(damaged.name(), Kind.OBJECT_ALTERED, detail);
            default -> throw e;
        };
    }
}
