package dev.stator.archive.manifest;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.Bytes;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The manifests of an epoch in the object store. The content is sealed with the format's version as
 * its position, so an altered version shows as damage and a newer one does not. From version 2 on
 * each has a copy, and either object suffices. Version 3 is a large manifest of version 2, whose
 * content is the index of its {@link Sections}.
 *
 * <pre>
 * "STMF"(4) version(4) sealed content (see ManifestCodec)
 * </pre>
 */
public final class Manifests {
    /**
     * How many manifests are kept. An archiver falls back on the previous one if the latest is
     * damaged.
     */
    public static final int KEPT = 2;

    /** A manifest with more groups is large. */
    public static final int SECTION_GROUPS = 16_384;

    private static final int IN_SECTIONS = 3;
    private static final int MAGIC = 0x53544D46;

    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int CONTENT_BYTES_MAX =
            ObjectStore.OBJECT_BYTES_MAX - HEAD_BYTES - BlockSeal.OVERHEAD_BYTES_MAX;

    /** How often a manifest may be replaced between the listing and the read. */
    private static final int ATTEMPTS_MAX = 5;

    private static final Pattern NUMBER =
            Pattern.compile("([0-7][0-9a-f]{15})(" + Pattern.quote(Epoch.COPY) + ")?");

    private static final Pattern CHUNK = Pattern.compile("([0-7][0-9a-f]{15})-.*");

    private final Epoch epoch;
    private boolean hasWrittenChunks;

    /** The chunks of a publication that has failed midway. The set is never iterated. */
    private final Set<String> storedChunks = new HashSet<>();

    private record Content(int version, Bytes bytes) {}

    public Manifests(Epoch epoch) {
        this.epoch = epoch;
    }

    public String prefix() {
        return epoch.prefix() + "manifests/";
    }

    public String nameOf(long number) {
        return prefix() + Epoch.digits(number);
    }

    /** Returns the name prefixes of the chunks that a manifest may have. */
    public List<String> chunksOf(Manifest manifest) {
        if (manifest.sections().isEmpty() && !hasWrittenChunks) {
            return List.of();
        }
        Sections sections = sectionsOf(manifest);
        return Stream.concat(
                        Stream.of(sections.prefixOfRest()),
                        manifest.sections().stream().map(sections::prefixOf))
                .toList();
    }

    /** Returns the numbers of the manifests above the given number, in order. */
    public List<Long> numbersAbove(long number) throws IOException {
        return namesAfter(nameOf(number)).stream()
                .flatMap(name -> numberOf(name).stream())
                .filter(found -> found > number)
                .sorted()
                .distinct()
                .toList();
    }

    /**
     * Returns the names of the manifests up to a number, and of the chunks that they have stored.
     */
    public List<String> namesUpTo(long number) throws IOException {
        return namesAfter(nameOf(0)).stream()
                .filter(name -> ownerOf(name).filter(owner -> owner <= number).isPresent())
                .map(name -> numberOf(name).map(this::nameOf).orElse(name))
                .distinct()
                .toList();
    }

    private List<String> namesAfter(String name) throws IOException {
        List<String> names = new ArrayList<>();
        List<ObjectStore.Listed> page;
        do {
            page =
                    epoch.store()
                            .list(
                                    prefix(),
                                    names.isEmpty() ? name : names.getLast(),
                                    ObjectStore.LIST_MAX);
            page.forEach(object -> names.add(object.name()));
        } while (page.size() == ObjectStore.LIST_MAX);
        return names;
    }

    /**
     * Returns a manifest's number from its name; empty if the object is not a manifest of this
     * epoch.
     */
    public Optional<Long> numberOf(String name) {
        return numberIn(NUMBER, name);
    }

    /** Returns the number of a manifest, or of the manifest that has stored a chunk. */
    public Optional<Long> ownerOf(String name) {
        return numberOf(name).or(() -> numberIn(CHUNK, name));
    }

    private Optional<Long> numberIn(Pattern form, String name) {
        Matcher digits =
                form.matcher(name.startsWith(prefix()) ? name.substring(prefix().length()) : "");
        return digits.matches()
                ? Optional.of(HexFormat.fromHexDigitsToLong(digits.group(1)))
                : Optional.empty();
    }

    /** Returns the latest manifest, or empty if there is none above the number. */
    public Optional<Manifest> latestAbove(long number) throws IOException {
        return latestAbove(number, Optional.empty()).map(ManifestExcerpt::manifest);
    }

    /**
     * Returns the latest manifest above a number. If a table is given, only its section of a large
     * manifest is read.
     */
    public Optional<ManifestExcerpt> latestAbove(long number, Optional<TableId> table)
            throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            List<Long> numbers = numbersAbove(number);
            try {
                return numbers.isEmpty()
                        ? Optional.empty()
                        : Optional.of(read(numbers.getLast(), table));
            } catch (MissingObjectException _) {
                // The archiver has published others since the listing.
            }
        }
        throw new IOException("the manifests in " + prefix() + " go before they can be read");
    }

    /**
     * Reads a manifest with all its sections.
     *
     * @throws DamagedObjectException if the object is not the manifest that was published
     * @throws IOException if the read fails, or a later release has written it
     */
    public Manifest read(long number) throws IOException {
        return read(number, Optional.empty()).manifest();
    }

    private ManifestExcerpt read(long number, Optional<TableId> table) throws IOException {
        Content content = contentOf(number).either();
        try {
            return content.version() == IN_SECTIONS
                    ? sectionsOf(number, content).read(table)
                    : ManifestExcerpt.of(
                            ManifestCodec.decode(content.version(), content.bytes().unsafeArray()));
        } catch (MalformedEncodingException e) {
            throw malformed(number, e);
        } catch (MissingObjectException e) {
            throw lacking(number, e);
        }
    }

    /**
     * Returns the error for a missing chunk. Chunks are stored before their index and deleted only
     * after it is replaced, so otherwise the manifest is damaged.
     */
    private IOException lacking(long number, MissingObjectException chunk) throws IOException {
        boolean isReplaced = !numbersAbove(number + KEPT - 1).isEmpty();
        return isReplaced
                ? chunk
                : new DamagedObjectException(nameOf(number), "it lacks " + chunk.name());
    }

    /** Reads each object of a published manifest, and fails as {@link #read} does if one is bad. */
    public void check(long number) throws IOException {
        Content content = contentOf(number).read("");

        try {
            if (content.version() == IN_SECTIONS) {
                sectionsOf(number, content).check();
            } else {
                var _ = ManifestCodec.decode(content.version(), content.bytes().unsafeArray());
            }
        } catch (MalformedEncodingException e) {
            throw malformed(number, e);
        } catch (MissingObjectException e) {
            throw lacking(number, e);
        }
        if (content.version() >= 2) {
            contentOf(number).checkCopyOf(nameOf(number));
        }
    }

    private DamagedObjectException malformed(long number, MalformedEncodingException cause) {
        return new DamagedObjectException(nameOf(number), "it has " + cause.getMessage());
    }

    private Sections sectionsOf(long number, Content index) {
        return Sections.decode(epoch, prefix(), number, index.bytes().unsafeArray());
    }

    private Sections sectionsOf(Manifest manifest) {
        Manifest.Head head = manifest.head();
        return new Sections(epoch, prefix(), head.number(), head.serial(), manifest.sections());
    }

    private StoredTwice<Content> contentOf(long number) {
        return suffix -> readOnce(number, suffix);
    }

    private Content readOnce(long number, String suffix) throws IOException {
        String name = nameOf(number);
        ByteBuffer bytes = ByteBuffer.wrap(epoch.store().read(name + suffix));
        if (bytes.remaining() < HEAD_BYTES || bytes.getInt() != MAGIC) {
            throw new DamagedObjectException(name, "it does not begin as a manifest");
        }
        int version = bytes.getInt();
        byte[] content = epoch.seal().open(name, version, bytes, CONTENT_BYTES_MAX);
        if (version < 1 || version > IN_SECTIONS) {
            throw new IOException(
                    "the manifest %s has version %d of the format, and this release reads version %d"
                            .formatted(name, version, IN_SECTIONS));
        }
        return new Content(version, Bytes.wrap(content));
    }

    /**
     * Publishes a manifest, and returns whether it is the latest. A call that has failed can be
     * retried. The name alone does not decide, since a successor deletes old manifests.
     */
    public boolean publish(Manifest manifest) throws IOException {
        long number = manifest.head().number();
        int version = manifest.head().version();
        if (manifest.sections().isEmpty()) {
            byte[] content = ManifestCodec.encode(manifest);
            if (version < 2 || content.length <= CONTENT_BYTES_MAX) {
                return create(number, version, content);
            }
        }
        hasWrittenChunks = true;
        Sections sections = sectionsOf(manifest);
        boolean isStored = sections.store(manifest, storedChunks);
        storedChunks.clear();
        return isStored && create(number, IN_SECTIONS, sections.index());
    }

    private boolean create(long number, int version, byte[] content) throws IOException {
        String name = nameOf(number);
        if (content.length > CONTENT_BYTES_MAX) {
            throw new IOException(
                    "the manifest %s would have %d bytes, and the format allows %d"
                            .formatted(name, content.length, CONTENT_BYTES_MAX));
        }
        byte[] sealed = epoch.seal().seal(name, version, content);
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + sealed.length);
        bytes.putInt(MAGIC).putInt(version).put(sealed);
        return epoch.store().create(name, bytes.array())
                && (version < 2 || epoch.store().create(name + Epoch.COPY, bytes.array()))
                && numbersAbove(number).isEmpty();
    }
}
