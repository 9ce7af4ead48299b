package dev.stator.server.endpoint;

import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import dev.stator.model.policy.Principal;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Credential;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.FileMonitor;
import dev.stator.server.config.Identities;
import dev.stator.server.config.Rights;
import dev.stator.server.security.signature.CredentialStore;
import dev.stator.server.security.sts.IssuerKeys;
import dev.stator.server.security.sts.Sessions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The access keys and policies in force, which may be replaced while they are in use. */
public final class AccessKeys implements CredentialStore {
    private static final Logger LOG = LoggerFactory.getLogger(AccessKeys.class);

    /**
     * The most mistakes of each kind that get an alarm. Further ones get theirs once these are
     * corrected.
     */
    static final int ALARMS_MAX = 20;

    private record LoadedKeys(
            Identities identities,
            Map<String, AccessKey> byId,
            Sessions sessions,
            List<Condition> conditions) {}

    private final IssuerKeys issuerKeys = new IssuerKeys();
    private volatile LoadedKeys current;

    /**
     * The files that the last load opened. After a failure, the list ends with the file that caused
     * it.
     */
    private volatile List<Path> files = List.of();

    private volatile List<Condition> conditions = List.of();

    private volatile Consumer<Rights> audit = _ -> {};

    AccessKeys(Identities first) {
        current = index(first);
        first.warningLines().forEach(LOG::warn);
    }

    /** Reports the current rights to the recorder, now and after each reload that changes them. */
    void reportRightsTo(Consumer<Rights> recorder) {
        audit = recorder;
        recorder.accept(identities().rights());
    }

    /**
     * Returns a file monitor that is not started yet. It first reloads the files, which may have
     * changed since the process started.
     */
    FileMonitor newMonitor(CredentialsFile source) {
        try {
            read(source);
        } catch (ConfigException refused) {
            LOG.debug("the file monitor will report it: {}", refused.line());
        }
        return new FileMonitor(() -> files, () -> read(source));
    }

    /** Reloads all keys and policies. An invalid file throws and changes nothing. */
    private void read(CredentialsFile source) {
        List<Path> opened = new ArrayList<>();
        try {
            Identities next = source.load(opened::add);
            if (!next.digest().equals(identities().digest())) {
                next.warningLines().forEach(LOG::warn);
                next.keys().forEach(this::warnIfWidened);
                current = index(next);
                audit.accept(next.rights());
            } else if (!next.warnings().faults().equals(identities().warnings().faults())) {
                current = index(next);
            }
            conditions = List.of();
        } catch (ConfigException refused) {
            // The alarm names only the location: the rest of the message may quote a part of a
            // secret.
            String location = refused.line().split(": ", 2)[0];
            conditions =
                    List.of(
                            new Condition(
                                    AlarmKind.CREDENTIALS_INVALID,
                                    "",
                                    "the earlier keys and policies stay in force; the node's log names the fault in "
                                            + location));
            throw refused;
        } finally {
            files = List.copyOf(opened);
        }
    }

    /**
     * Warns if a key has changed its account, or lost its policies or Deny statements. A truncated
     * file has such effects.
     */
    private void warnIfWidened(Credential key) {
        Principal before = find(key.accessKeyId()).map(AccessKey::declared).orElse(null);
        if (before == null) {
            return;
        }
        List<Policy> oldPolicies = before.policies();
        List<Policy> newPolicies = key.principal().policies();
        if (!before.accountId().equals(key.accountId())) {
            LOG.warn(
                    "the access key {} has moved from account {} to {}",
                    key.accessKeyId(),
                    before.accountId(),
                    key.accountId());
        }
        if (oldPolicies != null && newPolicies == null) {
            LOG.warn(
                    "the access key {} has lost its policies, and now has all rights in its account",
                    key.accessKeyId());
        } else if (oldPolicies != null
                && newPolicies != null
                && denies(newPolicies) < denies(oldPolicies)) {
            LOG.warn(
                    "the access key {} has lost {} of its Deny statements",
                    key.accessKeyId(),
                    denies(oldPolicies) - denies(newPolicies));
        }
    }

    private static long denies(List<Policy> policies) {
        return policies.stream().mapToLong(Policy::denies).sum();
    }

    public Identities identities() {
        return current.identities;
    }

    /**
     * Returns the alarm conditions: suspicious credentials, files that could not be reloaded, and
     * issuers whose keys cannot be fetched.
     */
    public List<Condition> conditions() {
        return Stream.of(conditions, current.conditions, issuerKeys.conditions())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the issuers' keys, which are fetched once the process has started them. */
    public IssuerKeys issuerKeys() {
        return issuerKeys;
    }

    static List<Condition> conditionsOf(List<PolicyMistake> mistakes) {
        Map<Condition.Key, Condition> byStatement = new LinkedHashMap<>();
        for (boolean widens : List.of(true, false)) {
            AlarmKind kind = widens ? AlarmKind.POLICY_WIDENS_RIGHTS : AlarmKind.POLICY_HAS_MISTAKE;
            mistakes.stream()
                    .filter(it -> it.widens() == widens)
                    .limit(ALARMS_MAX)
                    .map(it -> new Condition(kind, it.location(), it.line()))
                    .forEach(it -> byStatement.putIfAbsent(it.key(), it));
        }
        return List.copyOf(byStatement.values());
    }

    private static List<Condition> conditionsOf(Identities identities) {
        List<Condition> all = new ArrayList<>(conditionsOf(identities.warnings().mistakes()));
        identities.warnings().secrets().stream()
                .limit(ALARMS_MAX)
                .forEach(it ->
                        all.add(
                                new Condition(
                                        AlarmKind.SECRET_LOOKS_LIKE_VARIABLE,
                                        it.accessKeyId(),
                                        it.line())));
        identities
                .logModeWarning()
                .ifPresent(it -> all.add(new Condition(AlarmKind.POLICIES_NOT_ENFORCED, "", it)));
        return all;
    }

    @Override
    public Optional<AccessKey> find(String accessKeyId) {
        return Optional.ofNullable(current.byId.get(accessKeyId));
    }

    Sessions sessions() {
        return current.sessions;
    }

    @Override
    public Optional<AccessKey> findSession(String accessKeyId, String token) {
        return sessions().find(accessKeyId, token);
    }

    @Override
    public Optional<String> accountOf(String accessKeyId) {
        return CredentialStore.super
                .accountOf(accessKeyId)
                .or(() -> sessions().accountOf(accessKeyId));
    }

    @Override
    public List<Principal> principalsNamed(String name) {
        return identities().principalsNamed(name);
    }

    private LoadedKeys index(Identities identities) {
        Map<String, AccessKey> keys = new HashMap<>();
        for (Credential credential : identities.keys()) {
            Optional<Session> session =
                    credential
                            .sessionToken()
                            .map(token -> new Session(token, credential.expires()));
            keys.put(
                    credential.accessKeyId(),
                    new AccessKey(
                            credential.secretAccessKey(),
                            credential.accountId(),
                            session,
                            credential.principal()));
        }
        issuerKeys.setIssuers(identities.roles().issuers().values());
        return new LoadedKeys(
                identities, keys, new Sessions(identities, issuerKeys), conditionsOf(identities));
    }
}
