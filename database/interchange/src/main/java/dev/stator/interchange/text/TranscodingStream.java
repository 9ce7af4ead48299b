package dev.stator.interchange.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.UnreadableFileException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;

/**
 * Converts text from another encoding to UTF-8. Fails at bytes that are invalid in that encoding.
 */
final class TranscodingStream extends InputStream {
    private static final int BUFFER_CHARS = 32 << 10;

    private final Reader reader;
    private final Charset charset;
    private final String file;
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_CHARS);
    private byte[] bytes = new byte[0];
    private int at;

    TranscodingStream(InputStream in, Charset charset, String file) {
        reader =
                new InputStreamReader(
                        in, charset.newDecoder().onMalformedInput(CodingErrorAction.REPORT));
        this.charset = charset;
        this.file = file;
    }

    private boolean fill() throws IOException {
        while (at == bytes.length) {
            try {
                if (reader.read(chars) < 0 && chars.position() == 0) {
                    return false;
                }
            } catch (CharacterCodingException e) {
                throw new UnreadableFileException(
                        file,
                        new Diagnostic(
                                "not in " + charset, ", see --encoding", "; save it as UTF-8"));
            }
            chars.flip();
            int end = chars.limit();
            boolean split = end > 1 && Character.isHighSurrogate(chars.get(end - 1));
            chars.limit(split ? end - 1 : end);
            bytes = chars.toString().getBytes(UTF_8);
            at = 0;
            chars.position(chars.limit()).limit(end);
            chars.compact();
        }
        return true;
    }

    @Override
    public int read() throws IOException {
        return fill() ? bytes[at++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int read = Math.min(length, bytes.length - at);
        System.arraycopy(bytes, at, target, offset, read);
        at += read;
        return read;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
