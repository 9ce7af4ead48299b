package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.tools.client.Endpoint;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The processor time that a process has used, user and system, all threads, in steps of 10 ms. A
 * listener and the compilers are found only on Linux, in /proc (proc(5)).
 */
public final class ProcessClock {
    private static final long NANOS_PER_TICK = TimeUnit.MILLISECONDS.toNanos(10);
    private static final String LISTENING = "0A";

    /** Fields after the command's name, from 0 on: utime and stime. */
    private static final int USER_TICKS = 11;

    private static final int SYSTEM_TICKS = 12;
    private static final int CHILDREN_USER_TICKS = 13;
    private static final int CHILDREN_SYSTEM_TICKS = 14;
    private static final int INODE = 9;

    /** Linux cuts the names of HotSpot's compiler threads to 15 characters. */
    private static final Pattern COMPILER = Pattern.compile("\\(C[12] CompilerThre\\)");

    private final long pid;
    private final Map<Path, Long> nanosByCompiler = new HashMap<>();

    private ProcessClock(long pid) {
        this.pid = pid;
    }

    /** This process. */
    public static ProcessClock self() {
        return new ProcessClock(ProcessHandle.current().pid());
    }

    /** The process with that id. */
    public static ProcessClock of(long pid) {
        return new ProcessClock(pid);
    }

    /**
     * Returns the clock of the process that listens at an endpoint, if it runs on this machine and
     * /proc shows it.
     */
    public static Optional<ProcessClock> of(Endpoint endpoint) {
        try {
            InetAddress address = endpoint.address().getAddress();
            return endpoint.proxy() == null && address.isLoopbackAddress()
                    ? listener(endpoint.port()).map(ProcessClock::new)
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<Long> listener(int port) throws IOException {
        Set<String> sockets = new LinkedHashSet<>();
        String suffix = String.format(Locale.ROOT, ":%04X", port);
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            Path path = Path.of(table);
            if (Files.isReadable(path)) {
                for (String line : Files.readAllLines(path)) {
                    String[] fields = line.strip().split("\\s+", -1);
                    if (fields.length > INODE
                            && fields[1].endsWith(suffix)
                            && fields[3].equals(LISTENING)) {
                        sockets.add("socket:[" + fields[INODE] + "]");
                    }
                }
            }
        }
        try (DirectoryStream<Path> processes =
                Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                if (holdsOne(process.resolve("fd"), sockets)) {
                    return Optional.of(Long.parseLong(process.getFileName().toString()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean holdsOne(Path descriptors, Set<String> sockets) {
        try (DirectoryStream<Path> each = Files.newDirectoryStream(descriptors)) {
            for (Path descriptor : each) {
                if (sockets.contains(Files.readSymbolicLink(descriptor).toString())) {
                    return true;
                }
            }
        } catch (IOException e) {
            // The process belongs to another user, or has just exited.
            return false;
        }
        return false;
    }

    /** Nanoseconds of processor time so far; empty when the process has ended. */
    public Optional<Long> nanos() {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .map(Duration::toNanos);
    }

    /** Returns the processor time with that of the children that have ended; zero if unknown. */
    public long nanosWithEndedChildren() {
        long own = nanos().orElse(0L);
        try {
            String line = Files.readString(Path.of("/proc/" + pid + "/stat"), ISO_8859_1);
            return own + nanosOf(line, CHILDREN_USER_TICKS, CHILDREN_SYSTEM_TICKS);
        } catch (IOException endedOrNoLinux) {
            return own;
        }
    }

    private static long nanosOf(String line, int userField, int systemField) {
        String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[userField]) + Long.parseLong(fields[systemField]))
                * NANOS_PER_TICK;
    }

    /**
     * The part of that time which the JIT compilers of a Java process took; empty for other
     * processes. Java ends spare compiler threads, unless it has
     * -XX:-UseDynamicNumberOfCompilerThreads. Those count as they were at the last call.
     */
    public Optional<Long> compilerNanos() {
        File[] threads = new File("/proc/" + pid + "/task").listFiles();
        for (File thread : threads == null ? new File[0] : threads) {
            try {
                String line = Files.readString(thread.toPath().resolve("stat"), ISO_8859_1);
                if (COMPILER.matcher(line).find()) {
                    nanosByCompiler.put(thread.toPath(), nanosOf(line, USER_TICKS, SYSTEM_TICKS));
                }
            } catch (IOException ended) {
                // The thread has ended since it was listed.
            }
        }
        return nanosByCompiler.values().stream().reduce(Long::sum);
    }
}
