package dev.stator.storage.archive.manifest;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.storage.archive.layer.Epoch;
import dev.stator.storage.archive.objects.BlockSeal;
import dev.stator.storage.archive.objects.DamagedObjectException;
import dev.stator.storage.archive.objects.MissingObjectException;
import dev.stator.storage.archive.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The manifests of an epoch in the object store. The content is sealed with the format's version as
 * its place, so an altered version shows as damage and a newer one does not. From version 2 on each
 * has a copy, and either object gives it.
 *
 * <pre>
 * "STMF"(4) version(4) sealed content (see ManifestCodec)
 * </pre>
 */
public final class Manifests {
    private static final int MAGIC = 0x53544D46;

    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int CONTENT_BYTES_MAX =
            ObjectStore.OBJECT_BYTES_MAX - HEAD_BYTES - BlockSeal.OVERHEAD_BYTES_MAX;

    /** How often a manifest may be replaced between the list and the read. */
    private static final int ATTEMPTS_MAX = 5;

    private static final Pattern NUMBER =
            Pattern.compile("([0-7][0-9a-f]{15})(" + Pattern.quote(Epoch.COPY) + ")?");

    private final Epoch epoch;

    public Manifests(Epoch epoch) {
        this.epoch = epoch;
    }

    public String prefix() {
        return epoch.prefix() + "manifests/";
    }

    public String nameOf(long number) {
        return prefix() + Epoch.digits(number);
    }

    /** Returns the numbers of the manifests above one, in order. */
    public List<Long> numbersAbove(long number) throws IOException {
        Set<Long> numbers = new TreeSet<>();
        String after = nameOf(number);
        List<ObjectStore.Listed> page;
        do {
            page = epoch.store().list(prefix(), after, ObjectStore.LIST_MAX);
            for (ObjectStore.Listed object : page) {
                after = object.name();
                numberOf(after).filter(found -> found > number).ifPresent(numbers::add);
            }
        } while (page.size() == ObjectStore.LIST_MAX);
        return List.copyOf(numbers);
    }

    /** Returns the number of the manifest that an object has, if it has one of this epoch. */
    public Optional<Long> numberOf(String name) {
        Matcher digits =
                NUMBER.matcher(name.startsWith(prefix()) ? name.substring(prefix().length()) : "");
        return digits.matches()
                ? Optional.of(HexFormat.fromHexDigitsToLong(digits.group(1)))
                : Optional.empty();
    }

    /** Returns the latest manifest, or empty if there is none above the number. */
    public Optional<Manifest> latestAbove(long number) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            List<Long> numbers = numbersAbove(number);
            try {
                return numbers.isEmpty() ? Optional.empty() : Optional.of(read(numbers.getLast()));
            } catch (MissingObjectException _) {
                // The archivist has published others since the list.
            }
        }
        throw new IOException("the manifests in " + prefix() + " go before they can be read");
    }

    /**
     * @throws DamagedObjectException if the object is not the manifest that was published
     * @throws IOException also if a later release has written it
     */
    public Manifest read(long number) throws IOException {
        try {
            return read(number, "");
        } catch (IOException first) {
            try {
                return read(number, Epoch.COPY);
            } catch (MissingObjectException _) {
                throw first;
            } catch (DamagedObjectException second) {
                throw first instanceof MissingObjectException ? second : first;
            } catch (IOException _) {
                return read(number, ""); // The store may have failed once for each.
            }
        }
    }

    /** Reads each object of a published manifest, and fails as {@link #read} does if one is bad. */
    public void check(long number) throws IOException {
        if (read(number, "").head().version() >= 2) {
            try {
                var _ = read(number, Epoch.COPY);
            } catch (DamagedObjectException _) {
                throw new DamagedObjectException(
                        nameOf(number) + Epoch.COPY, "it is not as it was written");
            }
        }
    }

    private Manifest read(long number, String ending) throws IOException {
        for (int reads = 1; ; reads++) {
            try {
                return readOnce(number, ending);
            } catch (MissingObjectException | DamagedObjectException e) {
                if (reads == Epoch.READS) {
                    throw e;
                }
            }
        }
    }

    private Manifest readOnce(long number, String ending) throws IOException {
        String name = nameOf(number);
        ByteBuffer bytes = ByteBuffer.wrap(epoch.store().read(name + ending));
        if (bytes.remaining() < HEAD_BYTES || bytes.getInt() != MAGIC) {
            throw new DamagedObjectException(name, "it does not begin as a manifest");
        }
        int version = bytes.getInt();
        byte[] content = epoch.seal().open(name, version, bytes, CONTENT_BYTES_MAX);
        if (version < 1 || version > Manifest.VERSION) {
            throw new IOException(
                    "the manifest %s has version %d of the format, and this release reads version %d"
                            .formatted(name, version, Manifest.VERSION));
        }
        try {
            return ManifestCodec.decode(version, content);
        } catch (MalformedEncodingException e) {
            throw new DamagedObjectException(name, "it has " + e.getMessage());
        }
    }

    /**
     * Publishes a manifest, and returns whether it is the latest. A call that has failed can be
     * repeated. The name alone does not decide, since a successor deletes old manifests.
     */
    public boolean publish(Manifest manifest) throws IOException {
        long number = manifest.head().number();
        String name = nameOf(number);
        byte[] content = ManifestCodec.encode(manifest);
        if (content.length > CONTENT_BYTES_MAX) {
            throw new IOException(
                    "the manifest %s would have %d bytes, and the format allows %d"
                            .formatted(name, content.length, CONTENT_BYTES_MAX));
        }
        int version = manifest.head().version();
        byte[] sealed = epoch.seal().seal(name, version, content);
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + sealed.length);
        bytes.putInt(MAGIC).putInt(version).put(sealed);
        return epoch.store().create(name, bytes.array())
                && (version < 2 || epoch.store().create(name + Epoch.COPY, bytes.array()))
                && numbersAbove(number).isEmpty();
    }
}
