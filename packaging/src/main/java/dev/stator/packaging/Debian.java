package dev.stator.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fetches packages of Debian 13 from the mirrors that this machine's apt uses. apt verifies their
 * signatures. It gets directories of its own, so it needs no root and installs nothing.
 */
final class Debian {
    private static final String SUITE = "trixie";
    private static final String KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";

    /**
     * An unpacked package.
     *
     * @param sources lines that say where the sources of this version are
     */
    record Deb(String name, String version, String sources, Path files) {}

    private final Path cache;
    private final Map<Platform, Path> updated = new EnumMap<>(Platform.class);
    private final Map<String, Deb> fetched = new HashMap<>();

    Debian(Path cache) {
        this.cache = cache;
    }

    /** Returns the newest version, which stays the same within a run. */
    Deb fetch(Platform platform, String name) throws IOException {
        String key = name + ":" + platform.architecture;
        Deb deb = fetched.get(key);
        if (deb == null) {
            deb = download(aptDirectory(platform), name);
            fetched.put(key, deb);
        }
        return deb;
    }

    private static Deb download(Path apt, String name) throws IOException {
        // It prints the address, the file's name, its size and its digest.
        String[] offer = aptGet(apt, apt, "download", "--print-uris", name).strip().split(" ", -1);
        if (offer.length != 4) {
            throw new PackagingException("apt does not offer Debian's package " + name + ".");
        }
        String file = offer[1];
        Path directory = Files.createDirectories(apt.resolve(name));
        Path files = directory.resolve(file.replaceAll("\\W", "_"));
        if (!Files.exists(files)) {
            Directories.recreate(directory);
            aptGet(apt, directory, "download", name);
            Command.run(directory, List.of("dpkg-deb", "--extract", file, "partial"));
            Files.move(directory.resolve("partial"), files);
        }
        String format = "${Version}\\n${source:Package}/${source:Version}\\n${Built-Using}";
        String[] fields =
                Command.run(
                                directory,
                                List.of("dpkg-deb", "--show", "--showformat=" + format, file))
                        .split("\n", -1);
        String sources =
                "%s %s: https://snapshot.debian.org/package/%s/\n"
                        .formatted(name, fields[0], fields[1]);
        String linked = fields[2].isEmpty() ? "" : "  built using " + fields[2] + "\n";
        return new Deb(name, fields[0], sources + linked, files);
    }

    private Path aptDirectory(Platform platform) throws IOException {
        Path apt = updated.get(platform);
        if (apt != null) {
            return apt;
        }
        if (!Files.exists(Path.of("/usr/bin/apt-get")) || !Files.exists(Path.of(KEYRING))) {
            throw new PackagingException(
                    "this package holds files of Debian, and is created on Debian 12 or later.");
        }
        apt = cache.resolve("debian-" + platform.architecture);
        Files.createDirectories(apt.resolve("lists/partial"));
        Files.writeString(apt.resolve("apt.conf"), configuration(apt, platform));
        Files.writeString(
                apt.resolve("sources.list"),
                source("Debian", SUITE) + source("Debian-Security", SUITE + "-security"));
        aptGet(apt, apt, "update", "--error-on=any");
        updated.put(platform, apt);
        return apt;
    }

    /** Keeps the machine's proxies, and drops its sources, pins and hooks. */
    private static String configuration(Path apt, Platform platform) {
        return """
        Dir::State "%1$s";
        Dir::State::status "/dev/null";
        Dir::Cache "%1$s";
        Dir::Cache::pkgcache "pkgcache.bin";
        Dir::Etc::sourcelist "%1$s/sources.list";
        Dir::Etc::sourceparts "/dev/null";
        Dir::Etc::preferences "/dev/null";
        Dir::Etc::preferencesparts "/dev/null";
        #clear APT::Architectures;
        #clear APT::Default-Release;
        #clear APT::Update;
        APT::Architecture "%2$s";
        APT::Architectures { "%2$s"; };
        APT::Get::AllowUnauthenticated "false";
        Acquire::AllowInsecureRepositories "false";
        Acquire::Retries "3";
        """
                .formatted(apt, platform.architecture);
    }

    private String source(String label, String suite) throws IOException {
        String mirror =
                Command.run(
                                cache,
                                List.of(
                                        "apt-get",
                                        "indextargets",
                                        "--format",
                                        "$(REPO_URI)",
                                        "Label: " + label))
                        .lines()
                        .findFirst()
                        .orElseThrow(() ->
                                new PackagingException(
                                        "apt knows no mirror of "
                                                + label
                                                + ". On Debian, run apt-get update."));
        return "deb [signed-by=%s target=Packages] %s %s main\n".formatted(KEYRING, mirror, suite);
    }

    private static String aptGet(Path apt, Path directory, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of("apt-get", "-qq", "-c", apt.resolve("apt.conf").toString()));
        // Run by root, apt would download as a user who cannot write here.
        command.addAll(List.of("-o", "APT::Sandbox::User=root"));
        command.addAll(List.of(arguments));
        return Command.run(directory, command);
    }
}
