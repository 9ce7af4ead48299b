package dev.stator.tools.importexport;

import dev.stator.interchange.DisplayText;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The file that takes the pages of an export as they come, and beside it the {@link ExportState}
 * from which an interrupted export resumes. A page is synced before the state that counts it is
 * written, and a resumed export truncates the file to the counted bytes. So each item is in the
 * file once, however the export was interrupted.
 *
 * <p>It writes through a RandomAccessFile, since the interruption of one thread would close a
 * channel for all.
 */
final class ExportSpool implements AutoCloseable {
    /**
     * An older export is not resumed, so that a daily export never reuses the previous day's items.
     */
    private static final Duration PAUSE_MAX = Duration.ofHours(12);

    private final Path path;
    private final Path statePath;
    private final RandomAccessFile file;

    /** Opens the file, which stays locked until it is closed. */
    ExportSpool(Path path) throws IOException {
        this.path = path;
        statePath = Path.of(path + ".state");
        file = new RandomAccessFile(path.toFile(), "rw");
        if (!lock()) {
            file.close();
            throw new IOException("another export is writing " + path);
        }
    }

    private boolean lock() {
        try {
            return file.getChannel().tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        } catch (IOException e) {
            return true; // Some file systems have no locks, and can take an export all the same.
        }
    }

    Path path() {
        return path;
    }

    /**
     * Returns the state of an interrupted export of the same subject, or else the initial state.
     */
    ExportState begin(ExportState first, boolean restart, Consumer<String> notes)
            throws IOException {
        Optional<ExportState> saved =
                restart || !Files.exists(statePath)
                        ? Optional.empty()
                        : resumableState(first.subject(), notes);
        if (saved.isEmpty()) {
            Files.deleteIfExists(statePath);
        }
        ExportState state = saved.orElse(first);
        file.setLength(state.bytes());
        file.seek(state.bytes());
        return state;
    }

    private Optional<ExportState> resumableState(String subject, Consumer<String> notes)
            throws IOException {
        Optional<ExportState> state = ExportState.decode(Files.readAllBytes(statePath));
        String problem;
        if (state.isEmpty() || state.get().bytes() > file.length()) {
            problem = "is damaged";
        } else if (!state.get().subject().equals(subject)) {
            problem = "is for another endpoint or table, or had other flags";
        } else if (Files.getLastModifiedTime(statePath)
                .toInstant()
                .plus(PAUSE_MAX)
                .isBefore(Instant.now())) {
            problem = "is older than " + PAUSE_MAX.toHours() + " hours";
        } else {
            notes.accept(
                    "the export of %s continues after %s; --restart starts over"
                            .formatted(
                                    state.get().began(),
                                    DisplayText.counted(state.get().items(), "item")));
            return state;
        }
        notes.accept("the interrupted export in " + path + " " + problem + "; starting over");
        return Optional.empty();
    }

    /** Appends a page, and saves the state after it. */
    void append(byte[] page, ExportState after) throws IOException {
        file.seek(after.bytes() - page.length);
        file.write(page);
        file.getFD().sync();
        Path next = Path.of(statePath + ".new");
        Files.write(next, after.encode());
        Files.move(next, statePath, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes what is left of the file and its state. */
    void delete() throws IOException {
        Files.deleteIfExists(statePath);
        Files.deleteIfExists(Path.of(statePath + ".new"));
        Files.deleteIfExists(path);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
