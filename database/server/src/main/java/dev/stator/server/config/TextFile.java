package dev.stator.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the configuration file, and the files that it names. */
final class TextFile {
    /** A file that is longer is not a configuration. */
    static final int BYTES_MAX = 1 << 20;

    private TextFile() {}

    static String read(Path file) {
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new ConfigException(file + ": longer than " + BYTES_MAX + " bytes");
            }
            return decoded(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new ConfigException(file + ": no such file");
        } catch (AccessDeniedException e) {
            throw new ConfigException(file + ": no permission to read it");
        } catch (CharacterCodingException e) {
            throw new ConfigException(file + ": not UTF-8 text");
        } catch (IOException e) {
            throw new ConfigException(file + ": cannot be read: " + e.getMessage());
        }
    }

    /**
     * Decodes UTF-8, or UTF-16 if the file begins with its byte order mark, as files from Windows
     * may.
     */
    private static String decoded(byte[] bytes) throws CharacterCodingException {
        int prefix = bytes.length < 2 ? 0 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
        boolean hasByteOrderMark = prefix == 0xfeff || prefix == 0xfffe;
        Charset charset = hasByteOrderMark ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }
}
