package dev.stator.server.roles.globaltables;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.server.config.NodeEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.UUID;

/**
 * A digest of where a cluster runs. A remote region that cannot call the cluster back uses it to
 * distinguish the cluster from a copy.
 *
 * <p>A restart keeps the digest. If it changes, replicated writes only wait until the link works
 * both ways.
 */
public record SiteFingerprint(String digest) {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    public static SiteFingerprint ofNodes(List<NodeEntry> nodes) {
        return of(nodes.stream().map(node -> node.rpc().toString()).sorted().toList());
    }

    /**
     * Derives the digest from a data directory. A copy of the files has another file key, and a
     * copy of the disk another host name.
     */
    public static SiteFingerprint ofDirectory(Path directory) {
        try {
            Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
            String host = Files.isReadable(HOST_NAME) ? Files.readString(HOST_NAME) : "";
            return of(List.of(host, directory.toAbsolutePath().toString(), String.valueOf(key)));
        } catch (IOException e) {
            return unique();
        }
    }

    public static SiteFingerprint unique() {
        return new SiteFingerprint(UUID.randomUUID().toString());
    }

    private static SiteFingerprint of(List<String> facts) {
        return new SiteFingerprint(
                UUID.nameUUIDFromBytes(facts.toString().getBytes(UTF_8)).toString());
    }
}
