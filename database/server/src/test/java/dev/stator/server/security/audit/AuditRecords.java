package dev.stator.server.security.audit;

import dev.stator.interchange.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the files of an audit log. */
public record AuditRecords(Path directory) {
    public List<Path> files(String series) {
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.startsWith(series) && name.endsWith(".jsonl"))
                .sorted()
                .map(directory::resolve)
                .toList();
    }

    /** Fails unless the files are in ASCII. */
    public List<String> lines(String series) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : files(series)) {
            lines.addAll(Files.readAllLines(file, StandardCharsets.US_ASCII));
        }
        return lines;
    }

    public List<Json> of(String series) throws IOException {
        return lines(series).stream().map(Json::parse).toList();
    }

    /** Returns the name of each event, and its error if it has one. */
    public List<String> events(String series) throws IOException {
        return of(series).stream()
                .map(each ->
                        (each.member("eventName").text() + " " + each.member("errorCode").text())
                                .strip())
                .toList();
    }
}
