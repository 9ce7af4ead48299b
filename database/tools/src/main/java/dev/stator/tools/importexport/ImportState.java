package dev.stator.tools.importexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.tools.importexport.ImportTracker.Totals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/**
 * The checkpoint from which an import resumes, even after its process was killed. All records
 * before it are in the table; some after it may be, and are written again.
 *
 * <pre>
 * stator import 1
 * records bad writeUnits badRowsBytes replaced deletes      the last two may be missing
 * path size modified      of each file, one a line
 * </pre>
 *
 * <p>A second file, whose name ends in {@code .last}, says that only the table's policy is left to
 * put. That policy may deny every call by which a later run could find that out. The file has the
 * access key's ID and the table's ARN, one a line.
 */
final class ImportState {
    private static final String FIRST_LINE = "stator import 1";

    private final Path path;
    private final String files;

    ImportState(Path path, List<Path> files) throws IOException {
        this.path = path;
        StringBuilder lines = new StringBuilder();
        for (Path file : files) {
            lines.append(file.toAbsolutePath())
                    .append(' ')
                    .append(Files.size(file))
                    .append(' ')
                    .append(Files.getLastModifiedTime(file).toMillis())
                    .append('\n');
        }
        this.files = lines.toString();
    }

    /** Returns the checkpoint; empty if there is none, or the input files have changed. */
    Optional<Totals> read() throws IOException {
        String text;
        try {
            text = Files.readString(path);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        String[] parts = text.split("\n", 3);
        String[] numbers = parts.length < 3 ? new String[0] : parts[1].split(" ", -1);
        if ((numbers.length != 4 && numbers.length != 6)
                || !parts[0].equals(FIRST_LINE)
                || !parts[2].equals(files)) {
            return Optional.empty();
        }
        return Optional.of(
                new Totals(
                        Long.parseLong(numbers[0]),
                        Long.parseLong(numbers[1]),
                        Long.parseLong(numbers[2]),
                        Long.parseLong(numbers[3]),
                        numbers.length == 6 ? Long.parseLong(numbers[4]) : 0,
                        numbers.length == 6 ? Long.parseLong(numbers[5]) : 0));
    }

    /** Replaces the checkpoint atomically. */
    void write(Totals totals) throws IOException {
        String text =
                FIRST_LINE
                        + "\n"
                        + totals.records()
                        + " "
                        + totals.bad()
                        + " "
                        + totals.writeUnits()
                        + " "
                        + totals.badRowsBytes()
                        + " "
                        + totals.replaced()
                        + " "
                        + totals.deletes()
                        + "\n"
                        + files;
        Path next = Path.of(path + ".new");
        Files.write(next, text.getBytes(UTF_8));
        Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
    }

    void saveLastStep(String accessKeyId, String tableArn) throws IOException {
        Path next = Path.of(path + ".new");
        Files.writeString(next, accessKeyId + "\n" + tableArn);
        Files.move(next, lastStep(), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the table's ARN if a run with this key has come to the last step. */
    Optional<String> lastStepOf(String accessKeyId) throws IOException {
        if (read().isEmpty() || !Files.exists(lastStep())) {
            return Optional.empty();
        }
        String[] lines = Files.readString(lastStep()).split("\n", -1);
        return lines.length == 2 && lines[0].equals(accessKeyId)
                ? Optional.of(lines[1])
                : Optional.empty();
    }

    void deleteLastStep() throws IOException {
        Files.deleteIfExists(lastStep());
    }

    private Path lastStep() {
        return Path.of(path + ".last");
    }

    void delete() throws IOException {
        Files.deleteIfExists(path);
        deleteLastStep();
    }
}
