package dev.stator.testing;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds a Java 25 or later: by {@code STATOR_JAVA_HOME}, the running one, by {@code JAVA_HOME}, on
 * the {@code PATH}, or in the usual places. Those are the places of {@code bin/programs}, and of
 * installers for Windows.
 */
final class InstalledJava {
    private static final int VERSION_MIN = 25;
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,9})");
    private static final String LAUNCHER = File.separatorChar == '/' ? "java" : "java.exe";

    /** Where an installation has its home: plain, in a bundle of macOS, or from Homebrew. */
    private static final List<String> HOMES =
            List.of("", "/Contents/Home", "/libexec/openjdk.jdk/Contents/Home", "/libexec");

    private InstalledJava() {}

    /** Returns the path of the command {@code java}, or throws with how to get one. */
    static Path find() {
        return find(
                System.getenv(),
                System.getProperty("java.home"),
                Path.of(System.getProperty("user.home")),
                Path.of("/"));
    }

    static Path find(Map<String, String> environment, String running, Path user, Path root) {
        String named = environment.getOrDefault("STATOR_JAVA_HOME", "");
        if (!named.isEmpty()) {
            return launcherIn(named)
                    .orElseThrow(() ->
                            new StatorException(
                                    "STATOR_JAVA_HOME is "
                                            + named
                                            + ", which holds no Java 25 or later."));
        }
        List<String> places =
                new ArrayList<>(List.of(running, environment.getOrDefault("JAVA_HOME", "")));
        String path = environment.getOrDefault("PATH", environment.getOrDefault("Path", ""));
        for (String directory : path.split(File.pathSeparator, -1)) {
            try {
                places.add(
                        Path.of(directory, LAUNCHER)
                                .toRealPath()
                                .resolve("../..")
                                .normalize()
                                .toString());
            } catch (IOException | InvalidPathException noJava) {
                // Most directories of the PATH have none.
            }
        }
        if (environment.containsKey("CONDA_PREFIX")) {
            places.add(environment.get("CONDA_PREFIX") + "/lib/jvm");
        }
        places.addAll(usualPlaces(user, root));
        return places.stream()
                .filter(place -> !place.isEmpty())
                .flatMap(place -> HOMES.stream().map(home -> place + home))
                .flatMap(home -> launcherIn(home).stream())
                .findFirst()
                .orElseThrow(() ->
                        new StatorException(
                                "Stator needs an installed Java 25 on this machine, and found none."
                                        + " Install one, such as Temurin 25 from adoptium.net, or set"
                                        + " STATOR_JAVA_HOME to the directory of one."
                                        + " The tests themselves can stay on an older Java."));
    }

    private static List<String> usualPlaces(Path user, Path root) {
        List<String> places = new ArrayList<>();
        places.addAll(list(root.resolve("usr/lib/jvm"), "*"));
        places.addAll(list(root.resolve("opt"), "*jdk*"));
        for (String manager :
                List.of(
                        ".sdkman/candidates/java",
                        ".jdks",
                        ".jenv/versions",
                        ".asdf/installs/java",
                        ".local/share/mise/installs/java")) {
            places.addAll(list(user.resolve(manager), "*"));
        }
        for (Path owner : List.of(user, root)) {
            places.addAll(list(owner.resolve("Library/Java/JavaVirtualMachines"), "*"));
        }
        for (String prefix : List.of("opt/homebrew", "usr/local", "home/linuxbrew/.linuxbrew")) {
            places.addAll(list(root.resolve(prefix + "/opt"), "openjdk*"));
        }
        if (File.separatorChar != '/') {
            for (String vendor : List.of("Eclipse Adoptium", "Java")) {
                places.addAll(list(Path.of("C:/Program Files", vendor), "*"));
            }
        }
        return places;
    }

    private static List<String> list(Path directory, String glob) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            List<String> found = new ArrayList<>();
            entries.forEach(entry -> found.add(entry.toString()));
            return found.stream().sorted().toList();
        } catch (IOException absent) {
            return List.of();
        }
    }

    private static Optional<Path> launcherIn(String home) {
        try {
            Matcher version =
                    VERSION.matcher(
                            Files.readString(
                                    Path.of(home, "release"), StandardCharsets.ISO_8859_1));
            return version.find() && Integer.parseInt(version.group(1)) >= VERSION_MIN
                    ? Optional.of(Path.of(home, "bin", LAUNCHER)).filter(Files::isExecutable)
                    : Optional.empty();
        } catch (IOException | InvalidPathException noJava) {
            return Optional.empty();
        }
    }
}
