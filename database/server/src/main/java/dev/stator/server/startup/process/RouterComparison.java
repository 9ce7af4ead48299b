package dev.stator.server.startup.process;

import dev.stator.model.key.XxHash64;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.network.transport.Transport;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Finds out whether all routers have the same credentials and audit settings in force. Each router
 * reports its own to the others. The digest of the credentials covers the secrets, so it goes only
 * to nodes, and only salted and stretched.
 */
final class RouterComparison {
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Older reports are dropped, so that a router that is down is not compared. */
    private static final long FRESH_NANOS = 4 * REPORT_INTERVAL_NANOS;

    private static final int ITERATIONS = 100_000;
    private static final int DIGEST_BITS = 128;

    /** The digest of a router that accepts any key, in every release. */
    private static final String ANY_KEY = "";

    private static final String SUBJECT = "routers";

    private record ReportedValue(String value, long atNanos) {}

    private final NodeId self;
    private final UUID cluster;
    private final String ownAudit;
    private final Transport transport;
    private final Map<NodeId, ReportedValue> credentials = new ConcurrentHashMap<>();
    private final Map<NodeId, ReportedValue> audits = new ConcurrentHashMap<>();
    private String plain = ANY_KEY;
    private String stretched = ANY_KEY;

    RouterComparison(NodeId self, UUID cluster, Settings settings, Transport transport) {
        this.self = self;
        this.cluster = cluster;
        this.ownAudit = auditOf(settings);
        this.transport = transport;
    }

    /** Summarizes the audit settings. It omits the directory, which may differ between machines. */
    private static String auditOf(Settings settings) {
        if (!settings.get(Setting.AUDIT_LOG)) {
            return "no audit log";
        }
        SortedSet<String> tables = new TreeSet<>(settings.get(Setting.AUDIT_TABLES));
        byte[] names = String.join(",", tables).getBytes(StandardCharsets.UTF_8);
        return "auditLogSize %d and %s"
                .formatted(
                        settings.get(Setting.AUDIT_LOG_MIB),
                        tables.isEmpty()
                                ? "no auditTables"
                                : "%d auditTables with the checksum %016x"
                                        .formatted(
                                                tables.size(),
                                                XxHash64.hash(names, 0, names.length)));
    }

    /** Records a router's report. Any thread may call it. */
    void receive(NodeId from, Message.OfRouterSettings message, long nowNanos) {
        switch (message) {
            case Message.CredentialsDigest(String digest) ->
                    credentials.put(from, new ReportedValue(digest, nowNanos));
            case Message.AuditSettings(String summary) ->
                    audits.put(from, new ReportedValue(summary, nowNanos));
        }
    }

    /**
     * Reports to the other routers if that is due, and returns the differences as alarm conditions.
     * One thread calls it.
     *
     * @param digest empty where any key is accepted
     * @param level the feature level in force
     */
    List<Condition> check(String digest, List<ClusterNode> nodes, int level, long nowNanos) {
        if (level < FeatureLevel.POLICIES) {
            return List.of();
        }
        List<ClusterNode> routers =
                nodes.stream()
                        .filter(node -> node.has(NodeRole.ROUTER))
                        .sorted(Comparator.comparing(ClusterNode::name))
                        .toList();
        if (isDue(digest, routers, nowNanos)) {
            if (!digest.equals(plain)) {
                plain = digest;
                stretched = stretch(digest);
            }
            broadcast(new Message.CredentialsDigest(stretched), routers, nowNanos);
            if (level >= FeatureLevel.AUDIT_SETTINGS) {
                broadcast(new Message.AuditSettings(ownAudit), routers, nowNanos);
            }
        }
        List<Condition> conditions = new ArrayList<>();
        Map<String, String> versions = namesByValue(credentials, routers, nowNanos);
        String open = versions.remove(ANY_KEY);
        if (open != null && !versions.isEmpty()) {
            String message =
                    "any access key is accepted by %s, but not by %s"
                            .formatted(open, String.join(", ", versions.values()));
            conditions.add(new Condition(AlarmKind.ROUTER_WITHOUT_KEYS, SUBJECT, message));
        }
        if (versions.size() > 1) {
            String message =
                    "one version of the credentials is in force on "
                            + String.join("; another on ", versions.values());
            conditions.add(
                    new Condition(AlarmKind.CREDENTIALS_DIFFER, SUBJECT, message)
                            .withCauses(pairs(stretched, versions.keySet())));
        }
        Map<String, String> settings = namesByValue(audits, routers, nowNanos);
        if (settings.size() > 1) {
            String message =
                    settings.entrySet().stream()
                            .map(each -> each.getKey() + " on " + each.getValue())
                            .collect(Collectors.joining("; "));
            conditions.add(
                    new Condition(AlarmKind.AUDIT_SETTINGS_DIFFER, SUBJECT, message)
                            .withCauses(pairs(ownAudit, settings.keySet())));
        }
        return conditions;
    }

    /**
     * Returns whether to report now. A router that has just started may have lost its first
     * messages, so it resends them while any router's report is missing.
     */
    private boolean isDue(String digest, List<ClusterNode> routers, long nowNanos) {
        ReportedValue own = credentials.get(self);
        return own == null
                || !digest.equals(plain)
                || nowNanos - own.atNanos >= REPORT_INTERVAL_NANOS
                || routers.stream().anyMatch(router -> !credentials.containsKey(router.node()));
    }

    /** Returns, for each recently reported value, the comma-separated names of its routers. */
    private static Map<String, String> namesByValue(
            Map<NodeId, ReportedValue> latest, List<ClusterNode> routers, long nowNanos) {
        latest.values().removeIf(reported -> nowNanos - reported.atNanos > FRESH_NANOS);
        Map<String, String> names = new LinkedHashMap<>();
        for (ClusterNode router : routers) {
            ReportedValue reported = latest.get(router.node());
            if (reported != null) {
                names.merge(reported.value, router.name(), (first, next) -> first + ", " + next);
            }
        }
        return names;
    }

    /**
     * Returns an alarm cause for each pair of this router's value and another. So each rollout is a
     * separate cause, and the durations of two in a row do not add up.
     */
    private static List<String> pairs(String own, Set<String> all) {
        return all.stream()
                .filter(other -> !other.equals(own))
                .map(other -> other.compareTo(own) < 0 ? other + " " + own : own + " " + other)
                .toList();
    }

    private <M extends Message & Message.OfRouterSettings> void broadcast(
            M message, List<ClusterNode> routers, long nowNanos) {
        receive(self, message, nowNanos);
        for (ClusterNode router : routers) {
            if (!router.node().equals(self)) {
                transport.send(
                        new Envelope(Address.admin(self), Address.admin(router.node()), message));
            }
        }
    }

    private String stretch(String digest) {
        byte[] salt = cluster.toString().getBytes(StandardCharsets.UTF_8);
        try {
            return HexFormat.of()
                    .formatHex(
                            SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                                    .generateSecret(
                                            new PBEKeySpec(
                                                    digest.toCharArray(),
                                                    salt,
                                                    ITERATIONS,
                                                    DIGEST_BITS))
                                    .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
