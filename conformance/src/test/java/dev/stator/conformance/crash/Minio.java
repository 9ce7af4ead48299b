package dev.stator.conformance.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A MinIO server. */
public final class Minio extends S3Process {
    public Minio(Path directory) throws IOException {
        super("minio", directory);
        Files.createDirectories(directory.resolve("data").resolve(BUCKET));
        start();
    }

    @Override
    List<String> arguments() {
        return List.of(
                "server",
                "--quiet",
                "--address=" + endpoint().getAuthority(),
                "--certs-dir=certs",
                "data");
    }

    @Override
    Map<String, String> variables() {
        return Map.of(
                "MINIO_ROOT_USER",
                USER,
                "MINIO_ROOT_PASSWORD",
                PASSWORD,
                "MINIO_BROWSER",
                "off",
                "MINIO_UPDATE",
                "off");
    }
}
