package dev.stator.server.runtime;

import dev.stator.storage.archive.spool.ClockFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** The present boot of this machine, as Linux tells it. Elsewhere each run counts as a boot. */
final class MachineBoot {
    private static final Path ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Unlike {@link System#nanoTime}, it counts the time for which the machine was suspended. */
    private static final Path UPTIME = Path.of("/proc/uptime");

    private static final double MICROS_PER_SECOND = 1e6;

    private MachineBoot() {}

    static ClockFile.Boot present() {
        try {
            var _ = uptimeMicros();
            return new ClockFile.Boot(Files.readString(ID).strip(), MachineBoot::uptimeMicros);
        } catch (IOException | UncheckedIOException | NumberFormatException _) {
            return new ClockFile.Boot(
                    UUID.randomUUID().toString(),
                    () -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()));
        }
    }

    private static long uptimeMicros() {
        try {
            String seconds = Files.readString(UPTIME).split(" ", 2)[0];
            return Math.round(Double.parseDouble(seconds) * MICROS_PER_SECOND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
