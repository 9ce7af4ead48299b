package dev.stator.interchange.csv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The first rows of a CSV file, split at one separator.
 *
 * @param isHinted whether the first line is Excel's {@code sep=;}, which is no row
 */
record CsvSample(char separator, List<CsvRow> rows, boolean isHinted) {
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
    private static final int ROWS = 100;
    private static final String HINT = "sep=";

    static List<Character> separators(CsvOptions options) {
        Character given = options.separator();
        return given == null ? SEPARATORS : List.of(given);
    }

    /** Splits the beginning of a file at the separator that fits best. */
    static CsvSample best(byte[] head, CsvOptions options) throws IOException {
        List<CsvSample> samples = new ArrayList<>();
        boolean followsHint = options.separator() == null && isHinted(head);
        for (char separator :
                followsHint ? List.of((char) head[HINT.length()]) : separators(options)) {
            samples.add(of(head, separator, options, ROWS));
        }
        int columns = options.columns().size();
        // Of equal samples the first wins.
        Comparator<CsvSample> byEvidence =
                columns > 0
                        ? Comparator.comparing(sample -> columns < 2 || !sample.mostlyHas(columns))
                        : Comparator.comparingLong(sample ->
                                options.keys().isEmpty()
                                        ? 0
                                        : sample.header(options.keys())
                                                .map(CsvRow::line)
                                                .orElse(Long.MAX_VALUE));
        return samples.stream()
                .min(
                        byEvidence
                                .thenComparing(sample -> !sample.isExport(options))
                                .thenComparingLong(sample -> -sample.regularity(options)))
                .orElseThrow();
    }

    static CsvSample of(byte[] head, char separator, CsvOptions options) throws IOException {
        return of(head, separator, options, ROWS);
    }

    static CsvSample of(byte[] head, char separator, CsvOptions options, int count)
            throws IOException {
        List<CsvRow> rows = new ArrayList<>();
        boolean isHinted = isHinted(head);
        CsvRows.Dialect dialect = new CsvRows.Dialect(separator, options.rules(), 0, 0, false);
        try (CsvRows all = new CsvRows(new ByteArrayInputStream(head), "", dialect)) {
            while (rows.size() < count) {
                CsvRow row = all.next();
                if (row == null) {
                    break;
                }
                if (!isHinted || row.line() > 1) {
                    rows.add(row);
                }
            }
        }
        return new CsvSample(separator, rows, isHinted);
    }

    private static boolean isHinted(byte[] head) {
        // A spreadsheet that saves the line again fills it up with separators.
        int end = HINT.length() + 1;
        if (head.length < end || !new String(head, 0, end, ISO_8859_1).matches(HINT + "[^\r\n]")) {
            return false;
        }
        while (end < head.length && head[end] == head[HINT.length()]) {
            end++;
        }
        return end == head.length || head[end] == '\r' || head[end] == '\n';
    }

    /** Whether the header holds the keys, and each of its cells ends with a type. */
    private boolean isExport(CsvOptions options) {
        List<String> keys = options.keys();
        return options.columns().isEmpty()
                && !keys.isEmpty()
                && header(keys)
                        .filter(CsvRow::isUnpadded)
                        .filter(row -> row.cells().stream().allMatch(CsvSample::endsWithType))
                        .isPresent();
    }

    private static boolean endsWithType(String cell) {
        int colon = cell.lastIndexOf(':');
        return colon > 0 && CellType.of(cell.substring(colon + 1)).isPresent();
    }

    /** Whether more than half of the rows have so many cells. */
    boolean mostlyHas(int cells) {
        return 2 * count(cells) > rows.size();
    }

    private long count(int cells) {
        return rows.stream().filter(row -> row.cells().size() == cells).count();
    }

    /**
     * Scores the separator. The score grows with the usual number of cells, and with the rows that
     * have it.
     */
    private long regularity(CsvOptions options) {
        int width =
                options.columns().isEmpty() && !options.keys().isEmpty()
                        ? header(options.keys())
                                .map(row -> row.cells().size())
                                .orElseGet(this::width)
                        : width();
        return count(width) * (width - 1);
    }

    /** How many cells most rows have. */
    private int width() {
        Map<Integer, Integer> counts = new HashMap<>();
        int width = 1;
        for (CsvRow row : rows) {
            int size = Math.max(1, row.cells().size());
            int count = counts.merge(size, 1, Integer::sum);
            int best = counts.getOrDefault(width, 0);
            if (count > best || (count == best && size > width)) {
                width = size;
            }
        }
        return width;
    }

    /** The first row that is filled like a header: titles and remarks above it have few cells. */
    CsvRow likelyHeader() {
        int width = width();
        return rows.stream()
                .filter(row -> row.filled() > width / 2)
                .findFirst()
                .orElse(rows.getFirst());
    }

    /**
     * The row that names the keys: the likely header, or else one that is fuller than all above it.
     */
    Optional<CsvRow> header(List<String> keys) {
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        List<CsvRow> candidates = new ArrayList<>(List.of(likelyHeader()));
        int fullest = 0;
        for (CsvRow row : rows) {
            if (row.filled() > fullest) {
                fullest = row.filled();
                candidates.add(row);
            }
        }
        // A header with types is certain, whatever the rows below it look like.
        return candidates.stream()
                .filter(row -> !row.isBroken() && Heading.holdKeys(Heading.of(row, keys), keys))
                .min(
                        Comparator.comparingLong(row ->
                                Heading.of(row, keys).getFirst().type() == null
                                        ? Long.MAX_VALUE
                                        : row.line()));
    }
}
