package dev.stator.archive.manifest;

import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The objects that hold a large manifest: its {@link Section}s, and the rest. Each of these is cut
 * into chunks, of which only the last is short, and each chunk is stored twice. They count only
 * once the manifest's own object has their index.
 *
 * <pre>
 * index  serial(8) count (first-table number serial(8))*
 * </pre>
 *
 * @param folder begins the names of the epoch's manifests
 * @param all the sections, as the index has them
 */
record Sections(Epoch epoch, String folder, long number, long serial, List<Section> all) {
    private static final int CHUNK_BYTES = 8 << 20;

    /** Returns the name prefix of a section's chunks. */
    String prefixOf(Section section) {
        return folder
                + "%016x-%016x-%016x-"
                        .formatted(section.number(), section.serial(), section.first().value());
    }

    String prefixOfRest() {
        return folder + "%016x-%016x-rest-".formatted(number, serial);
    }

    private static String nameOf(String prefix, int chunk) {
        return prefix + "%08x".formatted(chunk);
    }

    /**
     * Stores the rest and the new sections, and returns false if a name has other bytes.
     *
     * @param stored the chunks that earlier attempts have stored; it gets those of this one
     */
    boolean store(Manifest manifest, Set<String> stored) throws IOException {
        for (Section section : all) {
            if (section.number() == number
                    && !store(
                            prefixOf(section),
                            ManifestCodec.encodeSection(
                                    section.compacted(), manifest.tablesOf(section)),
                            stored)) {
                return false;
            }
        }
        Manifest rest = all.isEmpty() ? manifest : manifest.with(List.of(), List.of());
        return store(prefixOfRest(), ManifestCodec.encode(rest), stored);
    }

    private boolean store(String prefix, byte[] content, Set<String> stored) throws IOException {
        for (int chunk = 0; chunk <= content.length / CHUNK_BYTES; chunk++) {
            String name = nameOf(prefix, chunk);
            if (stored.contains(name)) {
                continue;
            }
            int offset = chunk * CHUNK_BYTES;
            int length = Math.min(CHUNK_BYTES, content.length - offset);
            byte[] sealed = epoch.seal().seal(name, 0, content, offset, length);
            if (!epoch.store().create(name, sealed)
                    || !epoch.store().create(name + Epoch.COPY, sealed)) {
                return false;
            }
            stored.add(name);
        }
        return true;
    }

    byte[] index() {
        BinaryWriter out = new BinaryWriter();
        out.writeFixed64(serial);
        out.writeVarint(all.size());
        for (Section section : all) {
            out.writeVarint(section.first().value());
            out.writeVarint(section.number());
            out.writeFixed64(section.serial());
        }
        return out.toByteArray();
    }

    static Sections decode(Epoch epoch, String folder, long number, byte[] index) {
        BinaryReader in = new BinaryReader(index);
        long serial = in.readFixed64();
        List<Section> all = new ArrayList<>();
        for (int left = in.readCount(2); left > 0; left--) {
            all.add(
                    new Section(
                            new TableId(in.readVarint()),
                            in.readVarint(),
                            in.readFixed64(),
                            List.of()));
        }
        in.expectEnd();
        return new Sections(epoch, folder, number, serial, all);
    }

    /** Reads the section in which a table would be, or all sections. */
    ManifestExcerpt read(Optional<TableId> table) throws IOException {
        int first = 0;
        int end = all.size();
        if (table.isPresent()) {
            while (first + 1 < end && all.get(first + 1).first().compareTo(table.get()) <= 0) {
                first++;
            }
            end = Math.min(end, first + 1);
        }
        Manifest rest = ManifestCodec.decode(2, contentOf(prefixOfRest(), false));
        // All are fetched before any is decoded, since the archiver continues replacing them.
        List<byte[]> contents = new ArrayList<>();
        for (Section section : all.subList(first, end)) {
            contents.add(contentOf(prefixOf(section), false));
        }
        List<TableHistory> tables = new ArrayList<>(rest.tables());
        List<Section> sections = new ArrayList<>();
        for (int i = first; i < end; i++) {
            sections.add(ManifestCodec.decodeSection(all.get(i), contents.get(i - first), tables));
        }
        return new ManifestExcerpt(
                rest.with(tables, sections),
                first == 0 ? TableId.NONE : all.get(first).first(),
                end < all.size() ? Optional.of(all.get(end).first()) : Optional.empty());
    }

    /** Reads both objects of each chunk. */
    void check() throws IOException {
        var _ = contentOf(prefixOfRest(), true);
        for (Section section : all) {
            var _ = contentOf(prefixOf(section), true);
        }
    }

    private byte[] contentOf(String prefix, boolean needsBoth) throws IOException {
        BinaryWriter content = new BinaryWriter();
        for (int index = 0; ; index++) {
            String name = nameOf(prefix, index);
            StoredTwice<byte[]> chunk =
                    suffix ->
                            epoch.seal()
                                    .open(name, 0, epoch.store().read(name + suffix), CHUNK_BYTES);
            byte[] bytes = needsBoth ? chunk.read("") : chunk.either();
            if (needsBoth) {
                chunk.checkCopyOf(name);
            }
            content.writeRaw(bytes);
            if (bytes.length < CHUNK_BYTES) {
                return content.toByteArray();
            }
        }
    }
}
