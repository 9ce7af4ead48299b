package dev.stator.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The image's first layer: Debian's C and C++ libraries and zlib, with BusyBox and getent for
 * scripts.
 */
final class SystemLayer {
    /** gcc-14-base has the notices of GCC's libraries, and base-files the texts of licences. */
    static final List<String> PACKAGES =
            List.of(
                    "base-files",
                    "busybox-static",
                    "gcc-14-base",
                    "libc-bin",
                    "libc6",
                    "libgcc-s1",
                    "libstdc++6",
                    "zlib1g");

    private static final int USER = 10001;
    private static final List<String> COMMANDS =
            List.of("sh", "cat", "cp", "dirname", "grep", "ls", "readlink", "sed", "sleep", "wget");
    private static final Pattern WANTED =
            Pattern.compile(
                    "usr/bin/(busybox|getent)|usr/lib(64|/[^/]+-linux-gnu)?/[^/]+\\.so[.\\d]*"
                            + "|usr/lib/locale/C\\.utf8/.*"
                            + "|usr/share/common-licenses/.*|usr/share/doc/[^/]+(/copyright)?");

    private SystemLayer() {}

    static FileTree of(Platform platform, Debian debian) throws IOException {
        FileTree files = new FileTree();
        StringBuilder sources = new StringBuilder();
        for (String name : PACKAGES) {
            Debian.Deb deb = debian.fetch(platform, name);
            files.addAll(withLinks(deb.files()).filter(WANTED.asMatchPredicate()));
            sources.append(deb.sources());
        }
        files.add("usr/share/doc/sources.txt", sources.toString());
        for (String top : List.of("bin", "lib", "lib64")) {
            files.add("usr/" + top, new FileTree.Directory(0755, 0));
            files.add(top, new FileTree.Link("usr/" + top));
        }
        COMMANDS.forEach(name -> files.add("usr/bin/" + name, new FileTree.Link("busybox")));
        files.add(
                "etc/passwd",
                "root:x:0:0:root:/:/bin/sh\nstator:x:"
                        + USER
                        + ":"
                        + USER
                        + ":stator:/data:/bin/sh\n");
        files.add("etc/group", "root:x:0:\nstator:x:" + USER + ":\n");
        files.add("etc/nsswitch.conf", "hosts: files dns\n");
        files.add("tmp", new FileTree.Directory(01777, 0));
        // Compose files for DynamoDB Local work in /home/dynamodblocal, and mount a volume there.
        for (String name : List.of("data", "home/dynamodblocal", "home/dynamodblocal/data")) {
            files.add(name, new FileTree.Directory(0755, USER));
        }
        return files;
    }

    private static FileTree withLinks(Path directory) throws IOException {
        FileTree files = FileTree.of(directory);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path link : all.filter(Files::isSymbolicLink).toList()) {
                files.add(
                        directory.relativize(link).toString(),
                        new FileTree.Link(Files.readSymbolicLink(link).toString()));
            }
        }
        return files;
    }
}
