import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;

/**
 * Puts Error Prone on Maven's own class path. Otherwise javac loads it anew for each compilation,
 * and Java compiles it anew. NullAway must stay off that path: it keeps types in static fields.
 */
public final class ErrorProneAgent {
    private ErrorProneAgent() {}

    public static void premain(String classPathFile, Instrumentation java) throws IOException {
        for (String jar : Files.readString(Path.of(classPathFile)).split(File.pathSeparator)) {
            java.appendToSystemClassLoaderSearch(new JarFile(jar));
        }
    }
}
