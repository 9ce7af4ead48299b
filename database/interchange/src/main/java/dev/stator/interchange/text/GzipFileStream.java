package dev.stator.interchange.text;

import dev.stator.interchange.UnreadableFileException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.ZipException;

/** Decompresses gzip, and names the file in its errors. */
final class GzipFileStream extends GzipStream {

    private final String file;

    GzipFileStream(InputStream in, String file) {
        super(in);
        this.file = file;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        try {
            return super.read(target, offset, length);
        } catch (EOFException | ZipException e) {
            throw named(e, file);
        }
    }

    private static UnreadableFileException named(IOException problem, String file) {
        return new UnreadableFileException(
                file,
                problem instanceof EOFException
                        ? "the gzip file is cut short; copy it again"
                        : "the gzip file is damaged (" + problem.getMessage() + "); copy it again");
    }
}
