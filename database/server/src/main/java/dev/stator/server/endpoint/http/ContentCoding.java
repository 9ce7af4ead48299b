package dev.stator.server.endpoint.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** The compressions of a body, in order of preference. */
enum ContentCoding {
    GZIP,
    DEFLATE;

    private static final String WEIGHT = "q=";

    /** The name in HTTP headers. */
    private final String token = name().toLowerCase(Locale.ROOT);

    String token() {
        return token;
    }

    /**
     * Returns the supported coding that the client prefers (RFC 9110, 12.5.3), if it accepts any.
     *
     * <p>Invalid headers are read as DynamoDB reads them. A weight that is above 1 or not a number
     * counts as 1. A coding that is named twice has its highest weight. "identity" is never
     * preferred to a compression.
     */
    static Optional<ContentCoding> accepted(@Nullable String acceptEncoding) {
        if (acceptEncoding == null) {
            return Optional.empty();
        }
        String[] entries = acceptEncoding.split(",", -1);
        Set<ContentCoding> others = EnumSet.allOf(ContentCoding.class);
        for (String entry : entries) {
            named(entry).ifPresent(others::remove);
        }
        Optional<ContentCoding> best = Optional.empty();
        double bestWeight = 0;
        boolean bestIsNamed = false;
        for (String entry : entries) {
            Optional<ContentCoding> named = named(entry);
            Optional<ContentCoding> coding =
                    named.isEmpty() && nameOf(entry).equals("*")
                            ? others.stream().findFirst()
                            : named;
            double weight = weight(entry);
            boolean better =
                    weight > bestWeight
                            || (weight == bestWeight && !bestIsNamed && named.isPresent());
            if (coding.isPresent() && weight > 0 && better) {
                best = coding;
                bestWeight = weight;
                bestIsNamed = named.isPresent();
            }
        }
        return best;
    }

    private static Optional<ContentCoding> named(String entry) {
        String name = nameOf(entry);
        for (ContentCoding coding : values()) {
            if (coding.token.equalsIgnoreCase(name)) {
                return Optional.of(coding);
            }
        }
        return Optional.empty();
    }

    private static String nameOf(String entry) {
        int semicolon = entry.indexOf(';');
        return (semicolon < 0 ? entry : entry.substring(0, semicolon)).trim();
    }

    private static double weight(String entry) {
        int semicolon = entry.indexOf(';');
        int start = semicolon < 0 ? -1 : entry.indexOf(WEIGHT, semicolon);
        if (start < 0) {
            return 1;
        }
        int end = entry.indexOf(';', start);
        String weight = entry.substring(start + WEIGHT.length(), end < 0 ? entry.length() : end);
        try {
            return Math.min(Double.parseDouble(weight), 1);
        } catch (NumberFormatException unreadable) {
            return 1;
        }
    }

    /** Writes the compressed form of one buffer to another. */
    void compress(ByteBuf plain, ByteBuf compressed) {
        try (OutputStream out = compressing(new ByteBufOutputStream(compressed))) {
            plain.getBytes(plain.readerIndex(), out, plain.readableBytes());
        } catch (IOException impossible) {
            throw new UncheckedIOException("a write to memory cannot fail", impossible);
        }
    }

    private OutputStream compressing(OutputStream out) throws IOException {
        return switch (this) {
            case GZIP -> new GZIPOutputStream(out);
            case DEFLATE -> new DeflaterOutputStream(out);
        };
    }
}
