package dev.stator.storage.archive.spool;

import dev.stator.core.format.ClockState;
import dev.stator.core.partition.ClockDispute;
import dev.stator.core.partition.ClockJumps;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.DurableFile;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps a node's comparison of its wall clock with the time since the machine's boot, so that the
 * next run notices a jump between the two runs. One thread uses it at a time.
 */
public final class ClockFile {
    public static final String NAME = "clock";

    /** How often {@link #step} is due. */
    public static final long STEP_MILLIS = 1_000;

    private static final int VERSION = 1;

    /** Without a jump the file tells only how long the run has lasted. */
    private static final long STORED_EVERY_MICROS = TimeUnit.MINUTES.toMicros(1);

    /**
     * One boot of a machine.
     *
     * @param id no other boot has it
     * @param micros reads the time since then, which is never set
     */
    public record Boot(String id, LongSupplier micros) {}

    private final DurableFile file;
    private final Boot boot;
    private final ClockJumps jumps;
    private final ClockState atStart;
    private ClockState stored = ClockState.NONE;

    /**
     * @param onLoss told in words if the file cannot be read
     */
    public ClockFile(Disk disk, Boot boot, LongSupplier wallMicros, Consumer<String> onLoss) {
        this.file = new DurableFile(disk, NAME);
        this.boot = boot;
        ClockState past = ClockState.NONE;
        try {
            Optional<byte[]> content = file.read();
            past = content.isPresent() ? decode(content.get()) : past;
        } catch (IOException | MalformedEncodingException e) {
            onLoss.accept(
                    "a jump of the wall clock since the last run would go unnoticed: "
                            + e.getMessage());
        }
        this.jumps = new ClockJumps(wallMicros, boot.micros(), () -> ClockDispute.NONE, 0, past);
        this.atStart = jumps.state().withoutOffset();
    }

    private ClockState decode(byte[] content) throws IOException {
        BinaryReader reader = new BinaryReader(content);
        long version = reader.readVarint();
        if (version != VERSION) {
            throw new IOException(NAME + " has the unknown version " + version);
        }
        boolean isSameId = reader.readString().equals(boot.id());
        ClockState past = ClockState.read(reader);
        // A container may have the id of its host's boot, and a time since its own.
        boolean goesOn = past.lastMicros() - past.offsetMicros() <= boot.micros().getAsLong();
        return isSameId && goesOn ? past : past.afterReboot();
    }

    /** Returns what the shards begin with, to any thread. */
    public ClockState atStart() {
        return atStart;
    }

    /**
     * Compares the clocks.
     *
     * @param mayStore whether a table is archived, and the feature level allows the file
     * @param hasMarked whether a leader of this run has given the spool a mark
     */
    public void step(boolean mayStore, boolean hasMarked) throws IOException {
        if (hasMarked) {
            jumps.leads();
        }
        ClockState now = jumps.state();
        if (mayStore
                && (now.landedMicros() != stored.landedMicros()
                        || now.lastMicros() - stored.lastMicros() >= STORED_EVERY_MICROS)) {
            BinaryWriter writer = new BinaryWriter();
            writer.writeVarint(VERSION);
            writer.writeString(boot.id());
            now.write(writer);
            file.replace(writer.toByteArray());
            stored = now;
        }
    }
}
