package dev.stator.server.runtime;

import dev.stator.core.format.Dating;
import dev.stator.storage.archive.spool.ClockFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The present boot of this machine, as Linux tells it. Elsewhere each run counts as a boot. */
final class MachineBoot {
    private static final Path ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Unlike {@link System#nanoTime}, it counts the time for which the machine was suspended. */
    private static final Path UPTIME = Path.of("/proc/uptime");

    private static final double MICROS_PER_SECOND = 1e6;

    private MachineBoot() {}

    static ClockFile.Boot present() {
        try {
            return of(
                    Files.readString(ID).strip(),
                    MachineBoot::uptimeMicros,
                    MachineBoot::monotonicMicros);
        } catch (IOException | UncheckedIOException | NumberFormatException _) {
            return new ClockFile.Boot(UUID.randomUUID().toString(), MachineBoot::monotonicMicros);
        }
    }

    /**
     * Some containers show the id of their host's boot and the time since their own start. Each
     * restart of such a container would look like a jump, so the host's monotonic clock is taken.
     */
    static ClockFile.Boot of(String id, LongSupplier uptimeMicros, LongSupplier monotonicMicros) {
        long leastMicros = monotonicMicros.getAsLong() - Dating.TOLERANCE_MICROS;
        return uptimeMicros.getAsLong() >= leastMicros
                ? new ClockFile.Boot(id, uptimeMicros)
                : new ClockFile.Boot(id + " monotonic", monotonicMicros);
    }

    private static long monotonicMicros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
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
