package dev.stator.server.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.server.config.PolicyMode;
import dev.stator.server.config.Rights;
import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the rights that the log has last recorded, for the next start to compare with. The file may
 * be shipped with the log, so it has only the name of a secret, and no digest of it.
 */
final class RightsFile {
    private static final Logger LOG = LoggerFactory.getLogger(RightsFile.class);

    private final Path directory;
    private final Path path;

    RightsFile(Path directory) {
        this.directory = directory;
        path = directory.resolve(".rights");
    }

    /** Without a usable file it returns no entries, so that all are recorded as added. */
    Rights read() {
        Rights none = Rights.ofAnyKey(PolicyMode.ENFORCE);
        try {
            return Files.exists(path)
                    ? Json.of(Files.readAllBytes(path))
                            .filter(Json.Arr.class::isInstance)
                            .map(RightsFile::parse)
                            .orElseThrow(() -> new IOException("it is not a list in JSON"))
                    : none;
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be read, so the audit log records all rights as added: {}",
                    path,
                    StartFailures.describe(e));
            return none;
        }
    }

    private static Rights parse(Json list) {
        SortedMap<Rights.EntryKey, SortedMap<String, Rights.FieldValue>> entries = new TreeMap<>();
        for (Json field : list.list()) {
            entries.computeIfAbsent(
                            new Rights.EntryKey(
                                    field.member("section").text(), field.member("name").text()),
                            _ -> new TreeMap<>())
                    .put(
                            field.member("field").text(),
                            new Rights.FieldValue(
                                    field.member("digest").text(),
                                    Optional.of(field.member("value")).filter(Json::isPresent)));
        }
        return new Rights(entries);
    }

    /**
     * Replaces the file atomically, without a sync: after a power failure, the next start records
     * some changes again.
     */
    void write(Rights rights) throws IOException {
        List<Json> fields = new ArrayList<>();
        rights.entries()
                .forEach((entry, values) ->
                        values.forEach((name, value) -> fields.add(field(entry, name, value))));
        Files.createDirectories(directory, AuditFiles.permissions(directory, "rwx------"));
        Path temporary = path.resolveSibling(".rights.new");
        Files.deleteIfExists(temporary);
        Files.createFile(temporary, AuditFiles.permissions(temporary, "rw-r-----"));
        Files.write(temporary, new Json.Arr(fields).serialize().getBytes(UTF_8));
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Json field(Rights.EntryKey entry, String name, Rights.FieldValue value) {
        AuditFields field =
                new AuditFields()
                        .put("section", entry.section())
                        .put("name", entry.name())
                        .put("field", name);
        value.shown().ifPresent(shown -> field.put("digest", value.digest()).put("value", shown));
        return field.json();
    }
}
