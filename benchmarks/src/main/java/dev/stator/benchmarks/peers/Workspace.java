package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The directory of a run, with one directory for each cluster. Closing it ends all processes, also
 * from the thread that handles Ctrl-C. With {@code --dir}, fully loaded clusters stay for later
 * runs.
 */
public final class Workspace implements AutoCloseable {
    /** The marker file of a cluster that has all its items. */
    private static final String LOADED = "loaded";

    private static final Duration CLEAN_STOP_LIMIT = Duration.ofSeconds(30);

    private final Path directory;
    private final boolean isKept;
    private final FileChannel lock;
    private final List<MemberProcesses> running = new ArrayList<>();
    private boolean isClosed;

    /** Uses that directory and keeps it, or else a temporary one. */
    Workspace(Optional<Path> kept) throws IOException, BenchException {
        isKept = kept.isPresent();
        directory =
                kept.isPresent()
                        ? Files.createDirectories(kept.get().toAbsolutePath())
                        : Files.createTempDirectory("bench-peers-");
        lock =
                FileChannel.open(
                        directory.resolve("bench-peers.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new BenchException("another run uses " + directory);
        }
    }

    /** Prepares the directory of a cluster, and deletes what an interrupted load left there. */
    MemberProcesses members(SystemKind kind, PeersPlan.Size size)
            throws IOException, BenchException {
        return members(
                kind.label()
                        + "-"
                        + size.keys()
                        + "x"
                        + size.itemBytes()
                        + "-"
                        + size.values().label());
    }

    synchronized MemberProcesses members(String name) throws IOException, BenchException {
        if (isClosed) {
            throw new IOException("the run was stopped");
        }
        Path own = directory.resolve(name);
        if (!Files.exists(own.resolve(LOADED))) {
            delete(own);
        }
        MemberProcesses members = new MemberProcesses(own);
        running.add(members);
        return members;
    }

    /** Whether the cluster has the items of the largest size. */
    static boolean isLoaded(MemberProcesses members) {
        return Files.exists(members.directory().resolve(LOADED));
    }

    static void markLoaded(MemberProcesses members) throws IOException {
        Files.writeString(members.directory().resolve(LOADED), "");
    }

    /** A later run cannot use this cluster. */
    static void markChanged(MemberProcesses members) throws IOException {
        Files.deleteIfExists(members.directory().resolve(LOADED));
    }

    /** Ends a cluster, and deletes it unless a later run can use it. */
    synchronized void release(MemberProcesses members) throws IOException {
        if (running.remove(members)) {
            boolean stays = isKept && isLoaded(members);
            members.stop(stays ? CLEAN_STOP_LIMIT : Duration.ZERO);
            if (!stays) {
                delete(members.directory());
            }
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        try {
            for (MemberProcesses members : List.copyOf(running)) {
                release(members);
            }
        } finally {
            running.forEach(members -> members.stop(Duration.ZERO));
            lock.close();
        }
        if (!isKept) {
            delete(directory);
        }
    }

    void closeOnExit() {
        try {
            close();
        } catch (IOException e) {
            System.err.println("cannot delete the work directory: " + e);
        }
    }

    /** Deletes a directory with all in it, if it is there. */
    public static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            List<Path> all;
            try (Stream<Path> paths = Files.walk(tree)) {
                all = paths.sorted(Comparator.reverseOrder()).toList();
            }
            for (Path path : all) {
                Files.delete(path);
            }
        }
    }
}
