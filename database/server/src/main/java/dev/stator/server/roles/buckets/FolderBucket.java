package dev.stator.server.roles.buckets;

import dev.stator.archive.importexport.Bucket;
import dev.stator.archive.importexport.BucketException;
import dev.stator.archive.objects.CallBuffer;
import dev.stator.archive.objects.DirectoryCalls;
import dev.stator.interchange.DisplayText;
import dev.stator.model.Utf8;
import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A bucket that is a folder, with a file for each object. Each part of a key is opened relative to
 * its open parent, and no symbolic link is followed. So no key leads out of the folder, even if
 * another process changes its contents meanwhile. Messages name keys, and no path of the server.
 */
final class FolderBucket implements Bucket {
    /**
     * The most entries of a folder. A listing keeps one folder's names in memory for each level.
     */
    static final int NAMES_MAX = 200_000;

    private static final int KEY_LENGTH_MAX = 1_024;
    private static final int NAME_BYTES_MAX = 255;

    /** The name prefix of files that are being written. Listings omit them. */
    private static final String INCOMING = ".stator-incoming-";

    private final Path root;
    private final String name;
    private final DirectoryCalls calls;

    private interface FolderAction<T> {
        T apply(SecureDirectoryStream<Path> folder) throws IOException;
    }

    FolderBucket(Path root, String name, DirectoryCalls calls) {
        this.calls = calls;
        this.root = root;
        this.name = name;
    }

    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        BucketException.checkKey(prefix + "x");
        String folderKey = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        List<Listed> found = new ArrayList<>();
        var _ =
                inFolderOf(
                        prefix,
                        false,
                        folder -> {
                            collect(
                                    folder,
                                    folderKey,
                                    prefix.substring(folderKey.length()),
                                    after,
                                    found);
                            return found;
                        });
        return found;
    }

    /**
     * Adds the objects below a folder, depth first.
     *
     * @param folderKey the folder's key: empty, or with a slash at its end
     * @param namePrefix only names that begin with it are added
     */
    private void collect(
            SecureDirectoryStream<Path> folder,
            String folderKey,
            String namePrefix,
            String after,
            List<Listed> found)
            throws IOException {
        String first =
                after.startsWith(folderKey)
                        ? after.substring(folderKey.length()).split("/", 2)[0]
                        : "";
        NavigableMap<String, Path> names = new TreeMap<>();
        for (Path entry : folder) {
            Path file = Objects.requireNonNull(entry.getFileName());
            String text = file.toString();
            if (text.startsWith(namePrefix)
                    && text.compareTo(first) >= 0
                    && !text.startsWith(INCOMING)) {
                names.put(text, file);
            }
            if (names.size() > NAMES_MAX || folderKey.length() > KEY_LENGTH_MAX) {
                throw new BucketException(
                        ImportExportFailure.LIMIT_EXCEEDED,
                        "The folder '"
                                + DisplayText.text(folderKey)
                                + "' is nested too deeply, or has more than "
                                + NAMES_MAX
                                + " entries");
            }
        }
        for (Map.Entry<String, Path> entry : names.entrySet()) {
            if (found.size() == LIST_MAX) {
                return;
            }
            String key = folderKey + entry.getKey();
            BasicFileAttributes attributes =
                    attributesOf(folder, entry.getValue(), key).orElse(null);
            if (attributes != null && attributes.isDirectory()) {
                try (var below =
                        folder.newDirectoryStream(entry.getValue(), LinkOption.NOFOLLOW_LINKS)) {
                    collect(below, key + "/", "", after, found);
                }
            } else if (attributes != null && !key.equals(after)) {
                found.add(listed(key, attributes));
            }
        }
    }

    private static Listed listed(String key, BasicFileAttributes file) {
        return new Listed(key, file.size(), file.size() + "@" + file.lastModifiedTime().toMillis());
    }

    @Override
    public Optional<Listed> find(String key) throws IOException {
        BucketException.checkKey(key);
        return inFolderOf(key, false, folder -> find(folder, key)).flatMap(found -> found);
    }

    private Optional<Listed> find(SecureDirectoryStream<Path> folder, String key)
            throws IOException {
        return attributesOf(folder, fileOf(key), key)
                .filter(BasicFileAttributes::isRegularFile)
                .map(file -> listed(key, file));
    }

    @Override
    public byte[] read(Listed object, long offset, int length) throws IOException {
        BucketException.checkKey(object.key());
        try (CallBuffer buffer = new CallBuffer()) {
            return inFolderOf(
                            object.key(),
                            false,
                            folder -> fill(buffer, folder, object, offset, length))
                    .orElseThrow(() -> BucketException.changed(object.key()))
                    .bytes();
        }
    }

    private CallBuffer fill(
            CallBuffer buffer,
            SecureDirectoryStream<Path> folder,
            Listed object,
            long offset,
            int length)
            throws IOException {
        checkUnchanged(folder, object);
        try (SeekableByteChannel file =
                folder.newByteChannel(
                        fileOf(object.key()),
                        Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS))) {
            if (!buffer.readFrom(file.position(offset), length)) {
                throw BucketException.changed(object.key());
            }
        }
        checkUnchanged(folder, object);
        return buffer;
    }

    private void checkUnchanged(SecureDirectoryStream<Path> folder, Listed object)
            throws IOException {
        if (!find(folder, object.key()).equals(Optional.of(object))) {
            throw BucketException.changed(object.key());
        }
    }

    /** Ignores the requested encryption, which a folder does not support. */
    @Override
    public void write(String key, byte[] content, ImportExportSpec.Sse sse) throws IOException {
        BucketException.checkKey(key);
        try (CallBuffer buffer = new CallBuffer(content)) {
            if (inFolderOf(key, true, folder -> write(folder, key, buffer)).isEmpty()) {
                throw new BucketException(
                        ImportExportFailure.BUCKET_ERROR,
                        "The key '" + DisplayText.text(key) + "' needs a folder where a file is");
            }
        }
    }

    private Path write(SecureDirectoryStream<Path> folder, String key, CallBuffer content)
            throws IOException {
        Path target = fileOf(key);
        if (attributesOf(folder, target, key)
                .filter(BasicFileAttributes::isDirectory)
                .isPresent()) {
            throw new BucketException(
                    ImportExportFailure.BUCKET_ERROR,
                    "The key '" + DisplayText.text(key) + "' is that of a folder");
        }
        Path incoming = Path.of(INCOMING + UUID.randomUUID());
        try (SeekableByteChannel file =
                folder.newByteChannel(
                        incoming,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
            try {
                content.writeTo(file);
                ((FileChannel) file).force(true);
                if (hasContent(folder, key, file.size(), content)) {
                    folder.deleteFile(incoming);
                } else {
                    folder.move(incoming, folder, target);
                }
            } catch (IOException e) {
                folder.deleteFile(incoming);
                throw e;
            }
        }
        sync(folder);
        return target;
    }

    /**
     * Returns whether an object has this content already, and makes it durable if so. It then keeps
     * its version, as in S3, so that the late write of an export's worker fails no import.
     */
    private boolean hasContent(
            SecureDirectoryStream<Path> folder, String key, long sizeBytes, CallBuffer content)
            throws IOException {
        if (find(folder, key).filter(object -> object.sizeBytes() == sizeBytes).isEmpty()) {
            return false;
        }
        try (SeekableByteChannel file =
                folder.newByteChannel(
                        fileOf(key), Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS))) {
            ((FileChannel) file).force(true);
            return content.matches(file);
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException _) {
            return false; // A file that cannot be read or synced is replaced.
        }
    }

    private static void sync(SecureDirectoryStream<Path> folder) throws IOException {
        try (SeekableByteChannel self =
                folder.newByteChannel(Path.of("."), Set.of(StandardOpenOption.READ))) {
            ((FileChannel) self).force(true);
        }
    }

    /**
     * Runs an action in the folder that contains a key. Returns empty if there is no such folder.
     */
    private <T> Optional<T> inFolderOf(String key, boolean creates, FolderAction<T> action)
            throws IOException {
        BucketException.checkKey(name);
        return calls.execute(key, () -> fromRoot(key, creates, action));
    }

    private <T> Optional<T> fromRoot(String key, boolean creates, FolderAction<T> action)
            throws IOException {
        List<String> parts = List.of((name + "/" + key).split("/", -1));
        if (!Files.isDirectory(root)) {
            throw noSuchBucket();
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(root)) {
            if (!(all instanceof SecureDirectoryStream<Path> secure)) {
                throw BucketException.denied(
                        "This system cannot open files without following links: use an S3 server");
            }
            if (attributesOf(secure, fileOf(name), name)
                    .filter(BasicFileAttributes::isDirectory)
                    .isEmpty()) {
                throw noSuchBucket();
            }
            return descend(secure, parts.subList(0, parts.size() - 1), 0, creates, action);
        } catch (AccessDeniedException _) {
            throw BucketException.denied(
                    "The server's process lacks a permission for '"
                            + DisplayText.text(key)
                            + "' in the bucket");
        } catch (DirectoryIteratorException e) {
            throw new IOException("the bucket " + name + " cannot be listed", e);
        }
    }

    private BucketException noSuchBucket() {
        return new BucketException(
                ImportExportFailure.NO_SUCH_BUCKET,
                "The specified bucket does not exist: create the folder '"
                        + name
                        + "' in the server's directory of buckets");
    }

    private <T> Optional<T> descend(
            SecureDirectoryStream<Path> folder,
            List<String> parts,
            int depth,
            boolean creates,
            FolderAction<T> action)
            throws IOException {
        if (depth == parts.size()) {
            return Optional.of(action.apply(folder));
        }
        String path = String.join("/", parts.subList(0, depth + 1));
        Path part = fileOf(path);
        if (creates && attributesOf(folder, part, path).isEmpty()) {
            try {
                // Java cannot do this relative to an open folder. At worst an empty one is
                // misplaced.
                Files.createDirectory(root.resolve(path));
                sync(folder);
            } catch (FileAlreadyExistsException _) {
                // Another writer was quicker.
            }
        }
        if (attributesOf(folder, part, path).filter(BasicFileAttributes::isDirectory).isEmpty()) {
            return Optional.empty();
        }
        try (var below = folder.newDirectoryStream(part, LinkOption.NOFOLLOW_LINKS)) {
            return descend(below, parts, depth + 1, creates, action);
        }
    }

    /** Returns the last part of a key as the name of a file. */
    private static Path fileOf(String key) throws BucketException {
        String last = key.substring(key.lastIndexOf('/') + 1);
        try {
            if (Utf8.length(last) <= NAME_BYTES_MAX) {
                return Path.of(last);
            }
        } catch (InvalidPathException _) {
            // The process's locale has no such characters.
        }
        throw new BucketException(
                ImportExportFailure.BUCKET_ERROR,
                "No file of the server can have the name '" + DisplayText.text(last) + "'");
    }

    /** Returns the attributes of a folder's entry, and refuses anything but a file or a folder. */
    private static Optional<BasicFileAttributes> attributesOf(
            SecureDirectoryStream<Path> folder, Path file, String key) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes =
                    folder.getFileAttributeView(
                                    file, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                            .readAttributes();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
        if (!attributes.isRegularFile() && !attributes.isDirectory()) {
            throw BucketException.denied(
                    "'" + DisplayText.text(key) + "' is a symbolic link or a special file");
        }
        return Optional.of(attributes);
    }
}
