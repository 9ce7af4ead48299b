package dev.stator.packaging;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;

/**
 * The JDK from which a package's Java is linked.
 *
 * @param notices what jlink leaves out: the release file and the vendor's notices
 */
record Jdk(Path home, FileTree notices) {
    /**
     * Returns the running JDK for this machine's platform. For another it is the one that a
     * variable names, or Debian's.
     */
    static Jdk of(Platform platform, Debian debian) throws IOException {
        if (platform.isHost()) {
            return in(Path.of(System.getProperty("java.home")));
        }
        String variable = "PACKAGE_JDK_" + platform.cpu.toUpperCase(Locale.ROOT);
        String named = System.getenv().getOrDefault(variable, "");
        if (!named.isEmpty()) {
            return named(variable, Path.of(named).toAbsolutePath(), platform);
        }
        try {
            return ofDebian(platform, debian);
        } catch (PackagingException e) {
            throw new PackagingException(
                    "%s%n%s can name a JDK 25 for %s instead of Debian's."
                            .formatted(e.getMessage(), variable, platform.id));
        }
    }

    static Jdk named(String variable, Path home, Platform platform) throws IOException {
        String which = variable + " is " + home + ", which ";
        if (!Files.exists(home.resolve("release"))
                || !Files.exists(home.resolve("jmods/java.base.jmod"))) {
            throw new PackagingException(which + "holds no JDK with a directory jmods.");
        }
        Jdk jdk = in(home);
        if (!jdk.property("OS_NAME").equals("Linux")
                || !jdk.property("OS_ARCH").equals(platform.machine)
                || jdk.property("LIBC").equals("musl")) {
            throw new PackagingException(which + "is no JDK for " + platform.id + " with glibc.");
        }
        return jdk;
    }

    private static Jdk in(Path home) {
        FileTree notices = new FileTree();
        notices.add("release", home.resolve("release"));
        if (Files.exists(home.resolve("NOTICE"))) {
            notices.add("NOTICE", home.resolve("NOTICE"));
        }
        return new Jdk(home, notices);
    }

    /**
     * Debian links the JDK's settings and certificates to /etc, but its jmods hold OpenJDK's own.
     */
    private static Jdk ofDebian(Platform platform, Debian debian) throws IOException {
        String home = "usr/lib/jvm/java-25-openjdk-" + platform.architecture;
        Debian.Deb jdk = debian.fetch(platform, "openjdk-25-jdk-headless");
        Debian.Deb jre = debian.fetch(platform, "openjdk-25-jre-headless");
        FileTree notices = in(jre.files().resolve(home)).notices();
        notices.add("copyright", jre.files().resolve("usr/share/doc/" + jre.name() + "/copyright"));
        notices.add("sources.txt", jdk.sources());
        return new Jdk(jdk.files().resolve(home), notices);
    }

    /**
     * Returns the certificate authorities that the JDK came with, whatever its machine has added.
     */
    FileTree originalAuthorities() throws IOException {
        Path module = home.resolve("jmods/java.base.jmod");
        FileTree found = Jars.read(module, "lib/security/cacerts"::equals);
        if (found.names().isEmpty()) {
            throw new PackagingException(module + " holds no certificate authorities.");
        }
        return found;
    }

    /** Returns a value of the release file, or an empty string. */
    String property(String name) throws IOException {
        Properties release = new Properties();
        release.load(new ByteArrayInputStream(notices.read("release")));
        return release.getProperty(name, "").replace("\"", "");
    }
}
