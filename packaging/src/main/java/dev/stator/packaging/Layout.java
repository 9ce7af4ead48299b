package dev.stator.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The files of the program, without Java. All platforms have the same jars. Native libraries lie
 * beside them: from inside a jar they would be unpacked into /tmp at every start.
 */
final class Layout {
    private static final String NETTY_NATIVES = "lib/netty-transport-native-.*-linux-.*";

    private final Build build;
    private final FileTree common = new FileTree();

    Layout(Build build) throws IOException {
        this.build = build;
        common.addExecutable("bin/stator", build.file("packaging/stator"));
        common.addExecutable("lib/healthy", build.file("packaging/healthy"));
        common.add("LICENSE", build.file("LICENSE"));
        common.add("lib/programs", build.file("bin/programs"));
        for (String name : List.of("README.txt", Notices.FILE)) {
            common.add(name, build.file("packaging/" + name));
        }
        for (String name :
                List.of("stator.service", "monitoring/rules.yaml", "monitoring/grafana.json")) {

            common.add("lib/" + name, build.file("packaging/" + name));
        }
        common.addAll(FileTree.of(build.file("packaging/helm")).under("lib/helm"));
        common.addAll(FileTree.of(build.file("packaging/licenses")).under("licenses"));
        common.addAll(manual(build.file("docs")));
        for (Map.Entry<String, Path> jar : build.jars().entrySet()) {
            addJar(jar.getKey(), jar.getValue());
        }
    }

    /** A link that leaves docs/ becomes the name of its file, as in the server's pages. */
    private static FileTree manual(Path docs) throws IOException {
        FileTree pages = FileTree.of(docs).under("docs");
        for (String name : pages.filter(it -> it.endsWith(".md")).names()) {
            long depth = name.chars().filter(it -> it == '/').count();
            String link = "\\[([^\\]\\[]*)]\\((?:\\.\\./){" + depth + "}([^)#]*)[^)]*\\)";
            pages.add(name, pages.text(name).replaceAll(link, "$1 ($2 in the source code)"));
        }
        return pages;
    }

    private void addJar(String name, Path jar) throws IOException {
        if (name.startsWith("lib/picocli-")) {
            common.add(name, Jars.write(RaiseClasses.raise(Jars.read(jar, _ -> true))));
        } else if (name.startsWith("lib/rocksdbjni-")) {
            common.add(name, Jars.write(Jars.read(jar, it -> it.matches("(org|META-INF)/.*"))));
        } else if (!name.matches(NETTY_NATIVES)) {
            common.add(name, jar);
        }
    }

    FileTree of(Platform platform) throws IOException {
        FileTree files = new FileTree();
        files.addAll(common);
        files.addAll(nativeLibraries(platform).under("lib/native"));
        if (platform == Platform.PORTABLE) {
            files.add("bin/stator.cmd", build.file("packaging/stator.cmd"));
        }
        return files;
    }

    private FileTree nativeLibraries(Platform platform) throws IOException {
        List<String> patterns =
                switch (platform) {
                    case LINUX_X64 ->
                            List.of(
                                    "librocksdbjni-linux64.so",
                                    "META-INF/native/.*x86_64.so",
                                    "linux/amd64/.*");
                    case LINUX_ARM64 ->
                            List.of(
                                    "librocksdbjni-linux-aarch64.so",
                                    "META-INF/native/.*aarch_64.so",
                                    "linux/aarch64/.*");
                    case PORTABLE ->
                            List.of(
                                    "librocksdbjni-linux64.*",
                                    "librocksdbjni-linux-aarch64.*",
                                    "librocksdbjni-osx-arm64.*",
                                    "librocksdbjni-osx-x86_64.*",
                                    "librocksdbjni-win64.dll",
                                    "META-INF/native/.*",
                                    "linux/amd64/.*",
                                    "linux/aarch64/.*",
                                    "darwin/aarch64/.*",
                                    "darwin/x86_64/.*",
                                    "win/amd64/.*");
                };
        Predicate<String> isWanted = Pattern.compile(String.join("|", patterns)).asMatchPredicate();
        FileTree found = new FileTree();
        for (Map.Entry<String, Path> jar : build.jars().entrySet()) {
            if (jar.getKey().matches("lib/(rocksdbjni|zstd-jni)-.*|" + NETTY_NATIVES)) {
                found.addAll(Jars.read(jar.getValue(), isWanted));
            }
        }
        for (String pattern : patterns) {
            if (found.names().stream().noneMatch(name -> name.matches(pattern))) {
                throw new PackagingException("no jar has the native library " + pattern);
            }
        }
        FileTree libraries = new FileTree();
        found.names().forEach(name -> libraries.add(loadedName(name), found.entry(name)));
        return libraries;
    }

    /**
     * Returns the name under which Java looks for a library of a jar. Zstandard's libraries get
     * their processor from their directory, as in pom.xml.
     */
    private static String loadedName(String entry) {
        String name =
                entry.replaceFirst("(\\w+)/(libzstd.*)(\\.\\w+)$", "$2-$1$3")
                        .replaceFirst(".*/", "");
        return name.endsWith(".dll")
                ? name.replaceFirst("^lib", "")
                : name.replace(".jnilib", ".dylib");
    }
}
