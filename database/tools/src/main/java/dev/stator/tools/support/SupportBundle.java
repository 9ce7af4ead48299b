package dev.stator.tools.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The zip file of a bug report. All text passes {@link #redact}. Any thread may add to it. */
public final class SupportBundle implements AutoCloseable {
    /** Matches a URL. Only its scheme, host and port are kept, since the rest may be secret. */
    private static final Pattern URL =
            Pattern.compile("(?i)(https?://)(?:[^\\s/\"\\\\]*@)?([^\\s/?#\"\\\\]*)[^\\s\"\\\\]*");

    /** A message about damaged data may quote a stored key, which has ten bytes or more. */
    private static final Pattern STORED_KEY = Pattern.compile("[0-9a-f]{20,}");

    private final ZipOutputStream zip;
    private final Instant taken;
    private final SortedMap<String, String> missing = new TreeMap<>();

    public SupportBundle(OutputStream file, Instant taken) {
        zip = new ZipOutputStream(file);
        this.taken = taken;
    }

    static String redact(String text) {
        return STORED_KEY.matcher(URL.matcher(text).replaceAll("$1$2")).replaceAll("(left out)");
    }

    public synchronized void add(String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write((redact(text).stripTrailing() + "\n").getBytes(UTF_8));
        zip.closeEntry();
    }

    synchronized void markMissing(String name, String reason) {
        missing.put(name, reason);
    }

    /** Returns a line for each part that is missing, with the reason. */
    public synchronized List<String> missing() {
        return missing.entrySet().stream()
                .map(each -> redact(each.getKey() + ": " + each.getValue()))
                .toList();
    }

    @Override
    public synchronized void close() throws IOException {
        try (zip) {
            add(
                    "README.txt",
                    """
                    A support bundle of Stator, from %s.
                    It has no items, keys of items or secrets. It has names of tables, accounts, nodes, hosts and directories.
                    It has no logs: add those of the nodes to the report yourself.

                    %s
                    """
                            .formatted(
                                    taken,
                                    missing.isEmpty()
                                            ? "Nothing is missing."
                                            : "Missing:\n" + String.join("\n", missing())));
        }
    }
}
