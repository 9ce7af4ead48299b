package dev.stator.packaging;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.codec.digest.DigestUtils;

/** Creates each kind of package, and prints the paths of the files. */
final class Packages {
    private static final String TESTING_CLASSES =
            "client-libraries/testing/target/classes/dev/stator/testing";

    @FunctionalInterface
    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final Build build;
    private final Archiver archiver;
    private final Layout layout;
    private final Debian debian;
    private final Map<Platform, FileTree> programs = new EnumMap<>(Platform.class);

    Packages(Build build, Archiver archiver) throws IOException {
        this.build = build;
        this.archiver = archiver;
        this.layout = new Layout(build);
        this.debian = new Debian(build.cache());
    }

    void archive(Platform platform) throws IOException {
        String name = "stator-" + build.version() + "-" + platform.id;
        write(
                "target/" + name + ".tar.gz",
                out -> archiver.tarGzip(program(platform).under(name).withDirectories(), out));
    }

    /** The test library holds the portable program and, on Linux, this machine's Java. */
    void testing() throws IOException {
        FileTree files = new FileTree();
        files.addAll(program(Platform.PORTABLE));
        Optional<Platform> host = Platform.host();
        if (host.isPresent()) {
            FileTree linux = program(host.get());
            files.addAll(
                    linux.filter(
                            name -> name.startsWith("runtime/") || name.equals(BundledJava.CACHE)));
        }
        Path classes = Files.createDirectories(build.file(TESTING_CLASSES));
        MessageDigest digest = DigestUtils.getSha256Digest();
        write(
                TESTING_CLASSES + "/program.zip",
                out -> archiver.zip(files, new DigestOutputStream(out, digest)));
        String name = build.version() + "-" + HexFormat.of().formatHex(digest.digest(), 0, 8);
        String platform = host.map(it -> "platform=" + it.id + "\n").orElse("");
        Files.writeString(
                classes.resolve("program.properties"),
                "name=%s\nmodifiedSeconds=%s\n%s"
                        .formatted(name, build.time().getEpochSecond(), platform));
    }

    void image(List<Platform> platforms) throws IOException {
        Image image = new Image(build, archiver);
        for (Platform platform : platforms) {
            image.add(
                    platform,
                    List.of(
                            SystemLayer.of(platform, debian),
                            program(platform).under("opt/stator")));
        }
        write(
                "target/stator-" + build.version() + "-image.tar",
                out -> archiver.tar(image.finish(), out));
    }

    void npm(List<Platform> platforms) throws IOException {
        List<NpmPackage> all = new ArrayList<>(List.of(NpmPackage.ofCommand(build)));
        for (Platform platform : platforms) {
            all.add(NpmPackage.ofProgram(build, platform, program(platform)));
        }
        for (NpmPackage one : all) {
            write("target/" + one.fileName(), out -> archiver.tarGzip(one.files(), out));
        }
    }

    void wheels(List<Platform> platforms) throws IOException {
        for (Platform platform : platforms) {
            Wheel wheel = Wheel.of(build, platform, program(platform));
            write("target/" + wheel.fileName(), out -> archiver.zip(wheel.files(), out));
        }
    }

    void billOfMaterials() throws IOException {
        BillOfMaterials bom = new BillOfMaterials(build);
        bom.addJars(program(Platform.PORTABLE));
        bom.addConsoleLibraries();
        for (Platform platform : Platform.LINUX) {
            bom.addJava(platform, Jdk.of(platform, debian));
            for (String name : SystemLayer.PACKAGES) {
                bom.addImagePackage(platform, debian.fetch(platform, name));
            }
        }
        write("target/stator-" + build.version() + ".cdx.json", out -> out.write(bom.json()));
    }

    private FileTree program(Platform platform) throws IOException {
        FileTree files = programs.get(platform);
        if (files == null) {
            files = layout.of(platform);
            if (platform != Platform.PORTABLE) {
                files.addAll(
                        new BundledJava(build, platform, Jdk.of(platform, debian)).filesFor(files));
                if (System.getenv("PACKAGE_FOR_RELEASE") != null) {
                    // A JDK without jmods, such as Temurin, would pass on all that this machine
                    // trusts.
                    files.addAll(
                            Jdk.of(Platform.LINUX_ARM64, debian)
                                    .originalAuthorities()
                                    .under("runtime"));
                }
            }
            programs.put(platform, files);
        }
        return files;
    }

    /** The file gets its name only when it is complete. */
    private void write(String name, Content content) throws IOException {
        Path partial = build.cache().resolve("partial");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
            content.writeTo(out);
        }
        Path file = Files.move(partial, build.file(name), StandardCopyOption.REPLACE_EXISTING);
        System.out.println(file + " (" + Math.ceilDiv(Files.size(file), 1 << 20) + "M)");
    }
}
