package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWKSet;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.config.Issuer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The public keys of all issuers. Fetched keys outlast a reload of the credentials while their
 * issuer keeps its name and its URL. Any thread may call it. Only the synchronized methods use the
 * disk, so event loops may call the others.
 */
public final class IssuerKeys implements AutoCloseable {
    /** The directory of the saved keys, within a data directory. */
    public static final String DIRECTORY = "issuer-keys";

    private final KeyFetcher.FetchIntervals intervals;
    private volatile Map<String, KeyFetcher> byId = Map.of();

    /** The files of the keys; null before the start and after closing. */
    private @Nullable SavedKeys saved;

    public IssuerKeys() {
        this(KeyFetcher.FetchIntervals.DEFAULT);
    }

    IssuerKeys(KeyFetcher.FetchIntervals intervals) {
        this.intervals = intervals;
    }

    /**
     * Reads the saved keys, and begins to fetch.
     *
     * @param directory is empty while the keys are not to be saved
     */
    public synchronized void start(Supplier<Optional<Path>> directory) {
        SavedKeys files = new SavedKeys(directory);
        saved = files;
        files.keepOnly(byId.keySet());
        byId.forEach((id, fetcher) -> start(files, id, fetcher));
    }

    private void start(SavedKeys files, String id, KeyFetcher fetcher) {
        fetcher.start(files.read(id), keys -> save(id, fetcher, keys));
    }

    private synchronized void save(String id, KeyFetcher fetcher, JWKSet keys) {
        if (saved != null && fetcher.equals(byId.get(id))) {
            saved.write(id, keys);
        }
    }

    /**
     * Applies the issuers of newly loaded credentials. The saved keys of removed issuers stay until
     * the next start, in case the change is undone.
     */
    public synchronized void setIssuers(Collection<Issuer> issuers) {
        Map<String, KeyFetcher> former = new HashMap<>(byId);
        Map<String, KeyFetcher> current = new HashMap<>();
        for (Issuer issuer : issuers) {
            if (issuer.keys() instanceof Issuer.AtUrl source) {
                String id = idOf(issuer, source);
                KeyFetcher fetcher = former.remove(id);
                if (fetcher == null) {
                    fetcher = new KeyFetcher(issuer.name(), source, intervals);
                    if (saved != null) {
                        start(saved, id, fetcher);
                    }
                }
                fetcher.updateSource(source);
                current.put(id, fetcher);
            }
        }
        byId = Map.copyOf(current);
        former.values().forEach(KeyFetcher::close);
    }

    /** Returns the ID of an issuer and its URL, which is also the name of its key file. */
    private static String idOf(Issuer issuer, Issuer.AtUrl source) {
        return UUID.nameUUIDFromBytes((issuer.name() + " " + source.url()).getBytes(UTF_8))
                .toString();
    }

    private Optional<KeyFetcher> fetcherOf(Issuer issuer) {
        return issuer.keys() instanceof Issuer.AtUrl source
                ? Optional.ofNullable(byId.get(idOf(issuer, source)))
                : Optional.empty();
    }

    JWKSet of(Issuer issuer) {
        return issuer.keys() instanceof Issuer.InFile(JWKSet keys)
                ? keys
                : fetcherOf(issuer).map(KeyFetcher::keys).orElseGet(JWKSet::new);
    }

    /**
     * Requests a fetch of the issuer's keys. The result completes when there is nothing more to
     * wait for.
     */
    CompletableFuture<?> refresh(Issuer issuer) {
        return fetcherOf(issuer)
                .map(KeyFetcher::refresh)
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /** Has all keys fetched and saved soon, and does not wait for that. */
    public void refreshAll() {
        for (KeyFetcher fetcher : byId.values()) {
            var _ = fetcher.refresh();
        }
    }

    /** Returns whether the issuer may have keys that could not be fetched. */
    boolean isFailing(Issuer issuer) {
        return fetcherOf(issuer).filter(KeyFetcher::isFailing).isPresent();
    }

    public List<Condition> conditions() {
        return byId.values().stream().flatMap(fetcher -> fetcher.condition().stream()).toList();
    }

    @Override
    public synchronized void close() {
        saved = null;
        byId.values().forEach(KeyFetcher::close);
    }
}
