package dev.stator.server.config;

import dev.stator.archive.objects.ArchiveKey;
import dev.stator.archive.objects.BlockSeal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The file with the archive's keys: one on each line, as 64 hexadecimal digits. Empty lines and
 * lines that begin with {@code #} are skipped. A line {@code encrypted-only} refuses objects
 * without encryption.
 */
public final class ArchiveKeyFile {
    private static final int KEYS_MAX = 100;
    private static final String ENCRYPTED_ONLY = "encrypted-only";
    private static final String ADVICE = "create one with 'openssl rand -hex 32'";

    private ArchiveKeyFile() {}

    public static BlockSeal sealOf(Settings settings) {
        return settings.get(Setting.ARCHIVE_KEY_FILE)
                .map(ArchiveKeyFile::read)
                .orElse(BlockSeal.PLAIN);
    }

    /**
     * Returns a seal with the file's keys in their order, at least one. Errors never quote the
     * file's content.
     */
    public static BlockSeal read(Path file) {
        List<String> lines =
                TextFile.read(file).replace("\uFEFF", "").lines().map(String::strip).toList();
        List<ArchiveKey> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#") || line.equals(ENCRYPTED_ONLY)) {
                continue;
            }
            if (!line.matches("[0-9a-fA-F]{64}")) {
                throw new ConfigException(
                        "%s:%d: not a key of 64 hexadecimal digits; %s"
                                .formatted(file, i + 1, ADVICE));
            }
            if (keys.size() == KEYS_MAX) {
                throw new ConfigException(file + ": more than " + KEYS_MAX + " keys");
            }
            keys.add(new ArchiveKey(HexFormat.of().parseHex(line)));
        }
        if (keys.isEmpty()) {
            throw new ConfigException(file + ": holds no key; " + ADVICE);
        }
        BlockSeal seal = new BlockSeal(keys);
        return lines.contains(ENCRYPTED_ONLY) ? seal.encryptedOnly() : seal;
    }
}
