package dev.stator.storage.archive.manifest;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import dev.stator.storage.archive.layer.Epoch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The objects that hold a large manifest. The first section is the manifest without its tables, and
 * each other has consecutive tables. A section is cut into pieces, and each piece is stored twice.
 * They count only once the manifest's own object has their index, and no other manifest uses them.
 *
 * <pre>
 * index  serial(8) count (first-table pieces)*
 * </pre>
 *
 * @param prefix begins the names of the pieces
 * @param serial tells apart the archivists that have tried to publish one number
 */
record Sections(Epoch epoch, String prefix, long serial, List<Section> all) {
    private static final int PIECE_BYTES = 8 << 20;

    record Section(TableId first, int pieces) {}

    /**
     * Stores the pieces, and returns their index; empty if a name has other bytes.
     *
     * @param stored the pieces that earlier attempts have stored; it gets those of this one
     */
    static Optional<byte[]> store(
            Epoch epoch, String prefix, Manifest manifest, int sectionGroups, Set<String> stored)
            throws IOException {
        Sections sections =
                new Sections(
                        epoch,
                        prefix,
                        manifest.head().token() + manifest.head().publishedMicros(),
                        new ArrayList<>());
        boolean isStored =
                sections.add(TableId.NONE, ManifestCodec.encode(manifest.with(List.of())), stored);
        List<TableHistory> tables = manifest.tables();
        int end = 0;
        while (isStored && end < tables.size()) {
            int first = end;
            for (int groups = 0; end < tables.size() && groups < sectionGroups; end++) {
                groups += Math.max(1, tables.get(end).chains().size());
            }
            isStored =
                    sections.add(
                            tables.get(first).id(),
                            ManifestCodec.encodeTables(tables.subList(first, end)),
                            stored);
        }
        return isStored ? Optional.of(sections.index()) : Optional.empty();
    }

    private boolean add(TableId first, byte[] content, Set<String> stored) throws IOException {
        int pieces = Math.ceilDiv(content.length, PIECE_BYTES);
        for (int piece = 0; piece < pieces; piece++) {
            String name = nameOf(all.size(), piece);
            if (stored.contains(name)) {
                continue;
            }
            int offset = piece * PIECE_BYTES;
            byte[] sealed =
                    epoch.seal()
                            .seal(
                                    name,
                                    0,
                                    content,
                                    offset,
                                    Math.min(PIECE_BYTES, content.length - offset));
            if (!epoch.store().create(name, sealed)
                    || !epoch.store().create(name + Epoch.COPY, sealed)) {
                return false;
            }
            stored.add(name);
        }
        return all.add(new Section(first, pieces));
    }

    private String nameOf(int section, int piece) {
        return prefix + "%016x-%08x-%08x".formatted(serial, section, piece);
    }

    private byte[] index() {
        BinaryWriter out = new BinaryWriter();
        out.writeFixed64(serial);
        out.writeVarint(all.size());
        for (Section section : all) {
            out.writeVarint(section.first().value());
            out.writeVarint(section.pieces());
        }
        return out.toByteArray();
    }

    static Sections decode(Epoch epoch, String prefix, byte[] index) {
        BinaryReader in = new BinaryReader(index);
        long serial = in.readFixed64();
        List<Section> all = new ArrayList<>();
        for (int left = in.readCount(2); left > 0; left--) {
            all.add(new Section(new TableId(in.readVarint()), in.readVarint32()));
        }
        in.expectEnd();
        if (all.isEmpty()) {
            throw new MalformedEncodingException("no section");
        }
        return new Sections(epoch, prefix, serial, all);
    }

    /** Reads the section in which a table would be, or all sections. */
    Excerpt read(Optional<TableId> table) throws IOException {
        int first = 1;
        int end = all.size();
        if (table.isPresent()) {
            while (first + 1 < end && all.get(first + 1).first().compareTo(table.get()) <= 0) {
                first++;
            }
            end = Math.min(end, first + 1);
        }
        Manifest rest = ManifestCodec.decode(2, contentOf(0));
        List<TableHistory> tables = new ArrayList<>();
        for (int section = first; section < end; section++) {
            tables.addAll(ManifestCodec.decodeTables(contentOf(section)));
        }
        return new Excerpt(
                rest.with(tables),
                first == 1 ? TableId.NONE : all.get(first).first(),
                end < all.size() ? Optional.of(all.get(end).first()) : Optional.empty());
    }

    private byte[] contentOf(int section) throws IOException {
        BinaryWriter content = new BinaryWriter();
        for (int piece = 0; piece < all.get(section).pieces(); piece++) {
            content.writeRaw(piece(nameOf(section, piece)).either());
        }
        return content.toByteArray();
    }

    /** Reads both objects of each piece. */
    void check() throws IOException {
        for (int section = 0; section < all.size(); section++) {
            for (int piece = 0; piece < all.get(section).pieces(); piece++) {
                String name = nameOf(section, piece);
                var _ = piece(name).read("");
                piece(name).checkCopyOf(name);
            }
        }
    }

    private StoredTwice<byte[]> piece(String name) {
        return ending -> epoch.seal().open(name, 0, epoch.store().read(name + ending), PIECE_BYTES);
    }
}
