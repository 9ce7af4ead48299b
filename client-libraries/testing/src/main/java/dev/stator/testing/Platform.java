package dev.stator.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** A system and a processor, named as in the packages: {@code linux-x64}, {@code linux-arm64}. */
record Platform(String name) {
    static Platform current() {
        return of(System.getProperty("os.name"), System.getProperty("os.arch"), usesMusl());
    }

    static Platform of(String osName, String osArch, boolean usesMusl) {
        String system = osName.toLowerCase(Locale.ROOT).replaceFirst("[^a-z].*", "");
        String processor =
                switch (osArch) {
                    case "amd64", "x86_64" -> "x64";
                    case "aarch64" -> "arm64";
                    default -> osArch;
                };
        return new Platform(system + "-" + processor + (usesMusl ? "-musl" : ""));
    }

    /**
     * Returns whether a native library is for this platform. On a Mac the processor does not count:
     * the tests and the server may run on Javas for different ones.
     */
    boolean mayLoad(String library) {
        if (name.startsWith("mac-")) {
            return library.endsWith(".dylib") || library.endsWith(".jnilib");
        }
        if (name.startsWith("windows-")) {
            return library.endsWith(".dll");
        }
        return library.endsWith(".so")
                && library.contains("aarch") == name.contains("-arm64")
                && (name.endsWith("-musl") || !library.contains("-musl"));
    }

    /** Returns whether this process has Alpine's C library in place of glibc. */
    private static boolean usesMusl() {
        try {
            return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
                    .contains("/ld-musl-");
        } catch (IOException notLinux) {
            return false;
        }
    }
}
