package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWKSet;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Issuer;
import dev.stator.storageengine.disk.DurableFile;
import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps fetched keys in files, so that they survive a restart. A failure is only logged. One thread
 * at a time may call it.
 */
final class SavedKeys {
    private static final Logger LOG = LoggerFactory.getLogger(SavedKeys.class);

    private final Supplier<Optional<Path>> directory;
    private final Map<String, byte[]> contents = new HashMap<>();

    /**
     * @param directory is empty while nothing may be written
     */
    SavedKeys(Supplier<Optional<Path>> directory) {
        this.directory = directory;
    }

    /** Returns an empty set if there is no such file. */
    JWKSet read(String name) {
        Optional<Path> path = directory.get().filter(Files::exists);
        if (path.isPresent()) {
            try (FileDisk disk = FileDisk.open(path.get())) {
                return new DurableFile(disk, name)
                        .read()
                        .map(bytes -> Issuer.publicKeys(name, new String(bytes, UTF_8)))
                        .orElseGet(JWKSet::new);
            } catch (IOException | ConfigException e) {
                LOG.warn("an issuer's keys in {} cannot be read: {}", path.get(), e.toString());
            }
        }
        return new JWKSet();
    }

    void write(String name, JWKSet keys) {
        byte[] content = keys.toString().getBytes(UTF_8);
        Optional<Path> path = directory.get();
        if (path.isEmpty() || Arrays.equals(content, contents.get(name))) {
            return;
        }
        try (FileDisk disk = FileDisk.open(path.get())) {
            new DurableFile(disk, name).replace(content);
            contents.put(name, content);
        } catch (IOException e) {
            LOG.warn("an issuer's keys cannot be saved in {}: {}", path.get(), e.toString());
        }
    }

    void keepOnly(Set<String> names) {
        contents.keySet().retainAll(names);
        Optional<Path> path = directory.get().filter(Files::exists);
        if (path.isEmpty()) {
            return;
        }
        try (FileDisk disk = FileDisk.open(path.get())) {
            for (String name : disk.list()) {
                if (!names.contains(name)) {
                    disk.delete(name);
                }
            }
        } catch (IOException e) {
            LOG.warn("unused keys in {} cannot be deleted: {}", path.get(), e.toString());
        }
    }
}
