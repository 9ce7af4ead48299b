package dev.stator.server.roles.triggers;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Searches a body for ASCII strings while it is read. It skips zero bytes, so it also finds the
 * strings in UTF-16.
 */
final class SearchingStream extends InputStream {
    private static final int PAUSE_EVERY_BYTES = 32 << 10;
    private static final long PAUSE_NANOS = 200_000;

    private final InputStream body;
    private final List<String> texts;

    /** How many characters of each text the last bytes match; all of them once it is found. */
    private final int[] matched;

    private int bytesSincePause;

    /**
     * @param texts none may repeat its first character
     */
    SearchingStream(InputStream body, List<String> texts) {
        this.body = body;
        this.texts = texts;
        this.matched = new int[texts.size()];
    }

    boolean hasFound(String text) {
        return matched[texts.indexOf(text)] == text.length();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        pauseIfDue();
        int count = body.read(target, offset, length);
        bytesSincePause += count;
        for (int which = 0; which < matched.length; which++) {
            String text = texts.get(which);
            int at = matched[which];
            char first = text.charAt(0);
            for (int i = offset; i < offset + count && at < text.length(); i++) {
                while (at == 0 && target[i] != first && i < offset + count - 1) {
                    i++;
                }
                if (target[i] == text.charAt(at)) {
                    at++;
                } else if (target[i] != 0) {
                    at = target[i] == first ? 1 : 0;
                }
            }
            matched[which] = at;
        }
        return count;
    }

    /**
     * A virtual thread is not preempted, so a few long answers would occupy all carriers, and keep
     * every other call waiting. A yield is not enough: a carrier prefers the threads that it has.
     */
    private void pauseIfDue() {
        if (bytesSincePause >= PAUSE_EVERY_BYTES) {
            bytesSincePause = 0;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
