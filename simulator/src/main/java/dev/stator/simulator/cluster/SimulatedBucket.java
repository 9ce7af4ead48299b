package dev.stator.simulator.cluster;

import dev.stator.archive.importexport.Bucket;
import dev.stator.interchange.files.ExportLayout;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/** The bucket of exports and imports, as one thread reaches it. It fails with the object store. */
final class SimulatedBucket implements Bucket {
    private final SimulatedObjectStore.StoreClient client;
    private final NavigableMap<String, byte[]> objects;

    /** The bucket answers wrongly whenever this location does. */
    private final SimulatedLocation location;

    SimulatedBucket(SimulatedObjectStore.StoreClient client, SimulatedArchive archive) {
        this.client = client;
        this.objects = archive.store().bucket();
        this.location = archive.location();
    }

    private static Listed listed(String key, byte[] content) {
        return new Listed(
                key,
                content.length,
                HexFormat.of().formatHex(ExportLayout.md5(content).unsafeArray()));
    }

    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        client.call(() -> {});
        return objects.tailMap(after, false).entrySet().stream()
                .filter(object -> object.getKey().startsWith(prefix))
                .limit(LIST_MAX)
                .map(object -> listed(object.getKey(), object.getValue()))
                .toList();
    }

    @Override
    public Optional<Listed> find(String key) throws IOException {
        client.call(() -> {});
        return Optional.ofNullable(objects.get(key)).map(content -> listed(key, content));
    }

    @Override
    public byte[] read(Listed object, long offset, int length) throws IOException {
        client.call(() -> {});
        byte[] content = objects.get(object.key());
        if (content == null || !listed(object.key(), content).equals(object)) {
            throw new IOException(object.key() + " has changed");
        }
        return location.answer(
                object.key(), Arrays.copyOfRange(content, (int) offset, (int) offset + length));
    }

    @Override
    public void write(String key, byte[] content, ImportExportSpec.Sse sse) throws IOException {
        client.call(() -> objects.put(key, content));
        objects.put(key, content);
    }
}
