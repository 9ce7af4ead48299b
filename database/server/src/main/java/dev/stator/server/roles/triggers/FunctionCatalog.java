package dev.stator.server.roles.triggers;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.config.CallTarget;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.FileMonitor;
import dev.stator.server.config.FunctionEntry;
import dev.stator.server.config.Functions;
import dev.stator.server.config.QueueEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.network.outbound.Dialer;
import dev.stator.server.security.tls.CertificateFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import javax.net.ssl.SSLSocketFactory;

/**
 * The functions and queues in force, which are replaced when their files change. A call keeps the
 * entry with which it has started. Any thread may call this class.
 */
public final class FunctionCatalog {
    /** An entry with the dialer for its server. After a reload, it equals no earlier instance. */
    record Dialable<T>(T entry, Dialer dialer) {}

    /**
     * @param ofEndpoint reaches the functions that are not listed
     */
    private record LoadedFunctions(
            Functions functions, Map<CallTarget, Dialer> dialers, Optional<Dialer> ofEndpoint) {
        Dialer dialerOf(CallTarget target) {
            return Optional.ofNullable(dialers.get(target)).or(() -> ofEndpoint).orElseThrow();
        }
    }

    private final Settings settings;
    private volatile LoadedFunctions current;

    /** The files that the last load has read, up to the one at which it failed, if any. */
    private volatile List<Path> files = List.of();

    private volatile List<Condition> conditions = List.of();

    /**
     * @throws ConfigException if a file cannot be used
     */
    public FunctionCatalog(Settings settings) {
        this.settings = settings;
        current = load();
    }

    /** Returns a file monitor that is not started yet; empty if no file can change. */
    Optional<FileMonitor> newMonitor() {
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(new FileMonitor(() -> files, this::reload));
    }

    /** Replaces everything. An invalid file throws and changes nothing. */
    private void reload() {
        try {
            current = load();
            conditions = List.of();
        } catch (ConfigException refused) {
            // The alarm has only the error's position, because the rest may quote part of a secret.
            String position = refused.line().split(": ", 2)[0];
            conditions =
                    List.of(
                            new Condition(
                                    AlarmKind.FUNCTIONS_INVALID,
                                    "",
                                    "the earlier functions and queues stay in force; the node's log names the fault in "
                                            + position));
            throw refused;
        }
    }

    private LoadedFunctions load() {
        Set<Path> opened = new LinkedHashSet<>();
        try {
            settings.get(Setting.FUNCTIONS_FILE).ifPresent(opened::add);
            Functions functions = Functions.of(settings);
            Map<Path, SSLSocketFactory> authorities = new HashMap<>();
            Map<CallTarget, Dialer> dialers = new HashMap<>();
            for (CallTarget target : functions.targets()) {
                target.authority().ifPresent(opened::add);
                Optional<SSLSocketFactory> trust =
                        target.authority()
                                .map(file ->
                                        authorities.computeIfAbsent(file, _ -> trustOf(target)));
                dialers.put(target, dialerOf(target, trust));
            }
            return new LoadedFunctions(
                    functions,
                    dialers,
                    settings.get(Setting.LAMBDA_ENDPOINT)
                            .map(url -> dialerOf(CallTarget.at(url), Optional.empty())));
        } finally {
            files = opened.stream().sorted().toList();
        }
    }

    private static SSLSocketFactory trustOf(CallTarget target) {
        Path file = target.authority().orElseThrow();
        String pem = target.authorityText().orElseThrow();
        if (pem.lastIndexOf("-----BEGIN") > pem.lastIndexOf("-----END")) {
            throw new ConfigException(file + ": ends in the middle of a certificate");
        }
        return CertificateFile.trusting(CertificateFile.parse(pem, file));
    }

    private static Dialer dialerOf(CallTarget target, Optional<SSLSocketFactory> trust) {
        return new Dialer(target.url(), ClientConnection.Route.EXTERNAL, trust, target.proxy());
    }

    /** Returns whether an account has a function, or can get one without a restart. */
    public boolean mayHaveFunctions() {
        return Functions.arePossible(settings);
    }

    /**
     * Returns how many calls a function takes at once; empty if the account has no such function.
     */
    public OptionalInt concurrency(String accountId, String name) {
        return current.functions.find(accountId, name).stream()
                .mapToInt(FunctionEntry::concurrency)
                .findFirst();
    }

    /** Returns the ARNs of the queues to which the account may send. */
    public List<String> queuesOf(String accountId) {
        return current.functions.queuesOf(accountId);
    }

    Optional<Dialable<FunctionEntry>> function(String accountId, String name) {
        LoadedFunctions now = current;
        return now.functions
                .find(accountId, name)
                .map(entry -> new Dialable<>(entry, now.dialerOf(entry.target())));
    }

    Optional<Dialable<QueueEntry>> queue(String accountId, String arn) {
        LoadedFunctions now = current;
        return now.functions
                .findQueue(accountId, arn)
                .map(entry -> new Dialable<>(entry, now.dialerOf(entry.target())));
    }

    /** Returns an alarm condition while the files' current content is rejected. */
    List<Condition> conditions() {
        return conditions;
    }
}
