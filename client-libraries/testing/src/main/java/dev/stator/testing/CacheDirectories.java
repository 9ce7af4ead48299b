package dev.stator.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;

/**
 * Where the program is unpacked: in the user's cache directory ({@code XDG_CACHE_HOME}, {@code
 * ~/.cache}), or else in the temporary directory.
 */
final class CacheDirectories {
    private static final String NAME = "stator-testing";

    private CacheDirectories() {}

    /** Work that fails if the directory is of no use for it. */
    interface Use {
        Path in(Path cache) throws IOException;
    }

    static Path inFirstUsable(Use use) throws IOException {
        String failures = "";
        Optional<Path> own = ofUser();
        if (own.isPresent()) {
            try {
                return use.in(own.get());
            } catch (IOException e) {
                failures = e + "; ";
            }
        }
        try {
            return use.in(privateIn(Path.of(System.getProperty("java.io.tmpdir"))));
        } catch (IOException e) {
            throw new IOException(
                    "no directory to unpack the program in (%s%s). Name one with XDG_CACHE_HOME."
                            .formatted(failures, e),
                    e);
        }
    }

    private static Optional<Path> ofUser() {
        String xdg = System.getenv("XDG_CACHE_HOME");
        try {
            Path cache =
                    xdg != null && !xdg.isEmpty()
                            ? Path.of(xdg, NAME)
                            : Path.of(System.getProperty("user.home"), ".cache", NAME);
            // Java 17 takes "?" for the home of a user without a name. A class path cannot hold its
            // separator.
            return cache.toString().startsWith("?") || cache.toString().contains(File.pathSeparator)
                    ? Optional.empty()
                    : Optional.of(cache);
        } catch (InvalidPathException notInTheLocale) {
            return Optional.empty();
        }
    }

    /**
     * Returns a directory that no other user can write to, since programs are run from it. On
     * Windows the temporary directory is the user's own.
     */
    static Path privateIn(Path temporary) throws IOException {
        if (!temporary.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return temporary.resolve(NAME + "-" + System.getProperty("user.name"));
        }
        UserPrincipal user = currentUser(temporary);
        Path cache = temporary.resolve(NAME + "-" + user.getName());
        var onlyOwner = PosixFilePermissions.fromString("rwx------");
        Files.createDirectories(cache, PosixFilePermissions.asFileAttribute(onlyOwner));
        if (Files.isSymbolicLink(cache)
                || !Files.getOwner(cache, LinkOption.NOFOLLOW_LINKS).equals(user)) {
            throw new IOException(cache + " is a link, or belongs to another user");
        }
        return Files.setPosixFilePermissions(cache, onlyOwner);
    }

    /** Returns the owner of new files. A user without a name has the number as the name. */
    private static UserPrincipal currentUser(Path temporary) throws IOException {
        Path file = Files.createTempFile(temporary, NAME, null);
        try {
            return Files.getOwner(file);
        } finally {
            Files.delete(file);
        }
    }
}
