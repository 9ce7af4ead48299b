package dev.stator.server.recover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.DisplayText;
import dev.stator.server.config.ConfigException;
import dev.stator.server.startup.launch.StartFailures;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records in a file what a verification has found intact, so that an interrupted verification can
 * resume. Damage is never recorded, so the next run finds it again.
 *
 * <p>The file has a line for each checkpoint, and the last line of a name wins. Lines are not
 * synced. Each has a checksum and is independent of the others, so a lost line only causes some
 * data to be read again.
 */
public final class VerifyState implements AutoCloseable {
    /** Older checkpoints are discarded, because the data may have been damaged since. */
    static final Duration AGE_MAX = Duration.ofDays(7);

    private static final String HEADER = "stator verify 1\n";
    private static final int NAMES_MAX = 250_000;

    /** After this many appended characters, the file is rewritten without its outdated lines. */
    private static final long APPENDED_MAX = 32 << 20;

    private static final long CURSOR_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String SUBJECT = "subject";
    private static final String BEGAN = "began";

    /**
     * Where the file is.
     *
     * @param file the file that the user has named; if empty, a default one in the folder is used
     * @param restarts whether the checkpoints of an earlier run are dropped
     */
    public record FileOptions(Optional<Path> file, Path folder, boolean restarts) {}

    /**
     * A checkpoint within a key range. All keys below it are intact.
     *
     * @param count the number of rows or items below the key
     * @param measure another number about them, such as their bytes or their newest timestamp
     */
    public record Cursor(String keyHex, long count, long measure) {
        public Cursor(byte[] key, long count, long measure) {
            this(HexFormat.of().formatHex(key), count, measure);
        }

        public byte[] key() {
            return HexFormat.of().parseHex(keyHex);
        }
    }

    private final Path path;
    private final Consumer<String> messages;
    private final Map<UUID, String> values = new HashMap<>();

    /** The open file, or null if nothing is saved. */
    private @Nullable Writer out;

    private long appended;
    private long savedNanos = System.nanoTime();

    private VerifyState(Path path, Consumer<String> messages) {
        this.path = path;
        this.messages = messages;
    }

    /** Returns a state that saves nothing. */
    static VerifyState none() {
        return new VerifyState(Path.of(""), _ -> {});
    }

    /**
     * Opens the file. Where the default one cannot be written, the verification runs without it.
     *
     * @param subject names what is checked
     * @param version changes when the earlier checkpoints of the subject no longer hold
     * @param checked the directories in which nothing may be written
     * @throws ConfigException if the user's file lies in one of them, or is not the state of a
     *     verification
     */
    public static VerifyState open(
            FileOptions options,
            String subject,
            String version,
            List<Path> checked,
            Consumer<String> messages)
            throws IOException {
        Path path = options.file().orElse(options.folder().resolve("verify-" + idOf(subject)));
        VerifyState opened = new VerifyState(path, messages);
        try {
            StoppedNodes.checkOutside(path, checked, "--state");
            opened.read();
            opened.begin(idOf(subject + "\n" + version).toString(), options.restarts());
            if (options.file().isEmpty()) {
                Files.createDirectories(options.folder());
            }
            opened.rewrite();
        } catch (IOException | ConfigException e) {
            if (options.file().isPresent()) {
                throw e;
            }
            opened.disableSaving(e);
        }
        return opened;
    }

    private static UUID idOf(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
    }

    private void read() throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        if (!Files.isRegularFile(path) || !HEADER.startsWith(head())) {
            throw new ConfigException(path + " is no state of 'stator verify'; name another file");
        }
        try (BufferedReader lines = Files.newBufferedReader(path, ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] fields = line.split(" ", 3);
                if (fields.length == 3 && lineOf(fields[1], fields[2]).equals(line + "\n")) {
                    values.put(UUID.fromString(fields[1]), fields[2]);
                }
            }
        }
    }

    private String head() throws IOException {
        try (InputStream bytes = Files.newInputStream(path)) {
            return new String(bytes.readNBytes(HEADER.length()), ISO_8859_1);
        }
    }

    private static String lineOf(String id, String value) {
        CRC32C checksum = new CRC32C();
        checksum.update((id + value).getBytes(ISO_8859_1));
        return "%08x %s %s\n".formatted(checksum.getValue(), id, value);
    }

    private void begin(String subject, boolean restarts) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Optional<Instant> began = find(BEGAN).map(Instant::parse).filter(_ -> !restarts);
        if (began.isPresent()) {
            if (!find(SUBJECT).equals(Optional.of(subject))) {
                messages.accept("starting over: the interrupted run has read other or older data");
            } else if (began.get().plus(AGE_MAX).isBefore(now)) {
                messages.accept("starting over: the interrupted run began at " + began.get());
            } else {
                messages.accept(
                        "continuing the run that began at %s; --restart reads everything again"
                                .formatted(began.get()));
                return;
            }
        }
        values.clear();
        values.put(idOf(SUBJECT), subject);
        values.put(idOf(BEGAN), now.toString());
    }

    private void rewrite() throws IOException {
        close();
        Writer file = Files.newBufferedWriter(path, ISO_8859_1);
        out = file;
        file.write(HEADER);
        for (Map.Entry<UUID, String> each : values.entrySet()) {
            file.write(lineOf(each.getKey().toString(), each.getValue()));
        }
        file.flush();
        appended = 0;
    }

    private void disableSaving(Exception cause) {
        messages.accept(
                "the progress is not saved, so an interrupted run will repeat work: "
                        + (cause instanceof IOException io
                                ? StartFailures.describe(io)
                                : cause.getMessage()));
        try {
            close();
        } catch (IOException _) {
            // The failure was reported above.
        }
    }

    private Optional<String> find(String name) {
        return Optional.ofNullable(values.get(idOf(name)));
    }

    private void put(String name, String value) {
        Writer file = out;
        if (file == null) {
            return;
        }
        try {
            UUID id = idOf(name);
            if (values.size() >= NAMES_MAX && !values.containsKey(id)) {
                throw new IOException(
                        path + " has " + DisplayText.counted(NAMES_MAX, "checkpoint"));
            }
            values.put(id, value);
            String line = lineOf(id.toString(), value);
            file.write(line);
            file.flush();
            appended += line.length();
            if (appended > APPENDED_MAX) {
                rewrite();
            }
        } catch (IOException e) {
            disableSaving(e);
        }
    }

    /** Returns whether an object, which never changes, was found intact. */
    public boolean isIntact(String object) {
        return find("object " + object).isPresent();
    }

    public void markIntact(String object) {
        put("object " + object, "sound");
    }

    /** Returns how far a range of keys was found intact. */
    public Optional<Cursor> cursorOf(String range) {
        return find("range " + range)
                .map(value -> value.split(" ", 3))
                .map(it -> new Cursor(it[2], Long.parseLong(it[0]), Long.parseLong(it[1])));
    }

    /** Returns whether a cursor in the middle of a range is worth saving: once a second. */
    public boolean isDue() {
        return out != null && System.nanoTime() - savedNanos >= CURSOR_NANOS;
    }

    public void saveCursor(String range, Cursor cursor) {
        savedNanos = System.nanoTime();
        put("range " + range, cursor.count() + " " + cursor.measure() + " " + cursor.keyHex());
    }

    /** Deletes the state of a completed verification, so that the next one reads everything. */
    public void finish() throws IOException {
        close();
        if (find(BEGAN).isPresent() && Files.isRegularFile(path)) {
            Files.delete(path);
        }
    }

    @Override
    public void close() throws IOException {
        Writer file = out;
        out = null;
        if (file != null) {
            file.close();
        }
    }
}
