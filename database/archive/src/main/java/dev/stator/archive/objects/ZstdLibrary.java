package dev.stator.archive.objects;

import com.github.luben.zstd.util.Native;
import com.github.luben.zstd.util.ZstdVersion;

/**
 * Loads the native library of Zstandard, from {@code java.library.path} or else from its jar. The
 * latter goes through the temporary directory, which may be read-only or forbid programs. The
 * file's name ends with the processor, so that one directory serves all platforms.
 */
public final class ZstdLibrary {
    private ZstdLibrary() {}

    /** Must precede any use of Zstandard. Any thread may call it, any number of times. */
    @SuppressWarnings("restricted")
    public static synchronized void load() {
        if (Native.isLoaded()) {
            return;
        }
        try {
            System.loadLibrary(
                    "zstd-jni-" + ZstdVersion.VERSION + "-" + System.getProperty("os.arch"));
            Native.assumeLoaded();
        } catch (UnsatisfiedLinkError _) {
            Native.load();
        }
    }
}
