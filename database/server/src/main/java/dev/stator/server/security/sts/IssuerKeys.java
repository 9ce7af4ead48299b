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
    /** Within a data directory. */
    public static final String DIRECTORY = "issuer-keys";

    private final FetchedKeys.Pace pace;
    private volatile Map<String, FetchedKeys> byId = Map.of();

    /** Null unless it is started. */
    private @Nullable SavedKeys saved;

    public IssuerKeys() {
        this(FetchedKeys.Pace.DEFAULT);
    }

    IssuerKeys(FetchedKeys.Pace pace) {
        this.pace = pace;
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
        byId.forEach((id, fetched) -> start(files, id, fetched));
    }

    private void start(SavedKeys files, String id, FetchedKeys fetched) {
        fetched.start(files.read(id), keys -> save(id, fetched, keys));
    }

    private synchronized void save(String id, FetchedKeys fetched, JWKSet keys) {
        if (saved != null && fetched.equals(byId.get(id))) {
            saved.write(id, keys);
        }
    }

    /**
     * Takes the issuers of a reading of the credentials. The saved keys of others stay until the
     * next start, in case the change is undone.
     */
    public synchronized void follow(Collection<Issuer> issuers) {
        Map<String, FetchedKeys> former = new HashMap<>(byId);
        Map<String, FetchedKeys> present = new HashMap<>();
        for (Issuer issuer : issuers) {
            if (issuer.keys() instanceof Issuer.AtUrl source) {
                String id = idOf(issuer, source);
                FetchedKeys fetched = former.remove(id);
                if (fetched == null) {
                    fetched = new FetchedKeys(issuer.name(), source, pace);
                    if (saved != null) {
                        start(saved, id, fetched);
                    }
                }
                fetched.reachBy(source);
                present.put(id, fetched);
            }
        }
        byId = Map.copyOf(present);
        former.values().forEach(FetchedKeys::close);
    }

    /** Also names the file of the keys. */
    private static String idOf(Issuer issuer, Issuer.AtUrl source) {
        return UUID.nameUUIDFromBytes((issuer.name() + " " + source.url()).getBytes(UTF_8))
                .toString();
    }

    private Optional<FetchedKeys> fetchedOf(Issuer issuer) {
        return issuer.keys() instanceof Issuer.AtUrl source
                ? Optional.ofNullable(byId.get(idOf(issuer, source)))
                : Optional.empty();
    }

    JWKSet of(Issuer issuer) {
        return issuer.keys() instanceof Issuer.InFile(JWKSet keys)
                ? keys
                : fetchedOf(issuer).map(FetchedKeys::keys).orElseGet(JWKSet::new);
    }

    /** Completes when the issuer's keys are as new as they get for now. */
    CompletableFuture<?> refresh(Issuer issuer) {
        return fetchedOf(issuer)
                .map(FetchedKeys::refresh)
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /** Has all keys fetched and saved soon, and does not wait for that. */
    public void refreshAll() {
        for (FetchedKeys fetched : byId.values()) {
            var _ = fetched.refresh();
        }
    }

    /** Returns whether the issuer may have keys that could not be fetched. */
    boolean isFailing(Issuer issuer) {
        return fetchedOf(issuer).filter(FetchedKeys::isFailing).isPresent();
    }

    public List<Condition> conditions() {
        return byId.values().stream().flatMap(fetched -> fetched.condition().stream()).toList();
    }

    @Override
    public synchronized void close() {
        saved = null;
        byId.values().forEach(FetchedKeys::close);
    }
}
