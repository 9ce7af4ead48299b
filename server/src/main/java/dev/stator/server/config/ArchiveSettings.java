package dev.stator.server.config;

import dev.stator.interchange.TypedText;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of the archive, as far as flags or the file give them.
 *
 * @param endpoint of a store that speaks the API of S3
 * @param spoolMib bounds each node's spool
 * @param sizeMib bounds the archive that {@code stator start} keeps if it has no location
 */
public record ArchiveSettings(
        Optional<ArchiveLocation> location,
        Optional<URI> endpoint,
        Optional<Path> keyFile,
        Optional<Integer> spoolMib,
        Optional<Integer> sizeMib,
        S3Access access) {
    public static final ArchiveSettings NONE =
            new ArchiveSettings(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());

    private static final int MIB_MIN = 16;
    private static final int MIB_MAX = 100_000_000;

    public ArchiveSettings(
            Optional<ArchiveLocation> location,
            Optional<URI> endpoint,
            Optional<Path> keyFile,
            Optional<Integer> spoolMib,
            Optional<Integer> sizeMib) {
        this(location, endpoint, keyFile, spoolMib, sizeMib, S3Access.NONE);
    }

    /** Returns these settings, completed by those of the file. */
    public ArchiveSettings over(ArchiveSettings ofFile) {
        return new ArchiveSettings(
                location.or(ofFile::location),
                endpoint.or(ofFile::endpoint),
                keyFile.or(ofFile::keyFile),
                spoolMib.or(ofFile::spoolMib),
                sizeMib.or(ofFile::sizeMib),
                access.over(ofFile.access));
    }

    /** Refuses settings that would have no effect in {@code stator start}. */
    public ArchiveSettings checked() {
        if (endpoint.isPresent() && !(location.orElse(null) instanceof ArchiveLocation.Bucket)) {
            throw new ConfigException(
                    "archiveEndpoint (--archive-endpoint) needs an archive of the form s3://BUCKET/PREFIX");
        }
        if (sizeMib.isPresent() && location.isPresent()) {
            throw new ConfigException(
                    "archiveSize (--archive-size) bounds the default archive only: leave it out, or archive (--archive)");
        }
        return this;
    }

    /** Refuses settings that would have no effect in {@code stator node}. */
    public ArchiveSettings checkedForNode() {
        if (location.isEmpty() && !equals(NONE)) {
            throw new ConfigException(
                    "the other settings of the archive need the key archive (--archive)");
        }
        return checked();
    }

    public static URI endpoint(String text) {
        try {
            URI uri = new URI(text);
            boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (isHttp
                    && uri.getUserInfo() == null
                    && uri.getHost() != null
                    && uri.getPort() <= Endpoint.PORT_MAX
                    && uri.getQuery() == null) {
                return uri;
            }
        } catch (URISyntaxException _) {
            // The refusal below names the form.
        }
        if (text.contains("@")) {
            throw new ConfigException(
                    "the endpoint must hold no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        throw new ConfigException(
                ConfigException.quotedUrl(text)
                        + " is not a URL such as http://10.0.0.9:9000"
                        + TypedText.hostAdvice(text));
    }

    public static int mib(String text) {
        if (!text.matches("[1-9][0-9]{0,8}")
                || Integer.parseInt(text) < MIB_MIN
                || Integer.parseInt(text) > MIB_MAX) {
            throw new ConfigException(
                    "'%s' is not a number of MiB from %d to %d".formatted(text, MIB_MIN, MIB_MAX));
        }
        return Integer.parseInt(text);
    }
}
