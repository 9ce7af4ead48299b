package dev.stator.server.process;

import dev.stator.core.alarms.AlarmKind;
import dev.stator.core.alarms.Condition;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.NodeRole;
import dev.stator.replication.NodeId;
import dev.stator.server.transport.Transport;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Finds out whether all routers have the same credentials in force. Each tells the others its
 * digest. That covers the secrets, so it goes only to nodes, and only salted and stretched.
 */
final class CredentialComparison {
    private static final long TELL_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A router that is down has no credentials in force. */
    private static final long FRESH_NANOS = 4 * TELL_EVERY_NANOS;

    private static final int ITERATIONS = 100_000;
    private static final int DIGEST_BITS = 128;

    private record Told(String digest, long atNanos) {}

    private final NodeId self;
    private final UUID cluster;
    private final Transport transport;
    private final Map<NodeId, Told> latest = new ConcurrentHashMap<>();
    private String plain = "";
    private String stretched = "";

    CredentialComparison(NodeId self, UUID cluster, Transport transport) {
        this.self = self;
        this.cluster = cluster;
        this.transport = transport;
    }

    /** Any thread may call it. */
    void receive(NodeId from, Message.CredentialsDigest message, long nowNanos) {
        latest.put(from, new Told(message.digest(), nowNanos));
    }

    /**
     * Tells the other routers if that is due, and compares. One thread calls it.
     *
     * @param digest empty where any key is accepted
     */
    List<Condition> look(String digest, List<ClusterNode> nodes, long nowNanos) {
        List<ClusterNode> routers =
                nodes.stream()
                        .filter(node -> node.has(NodeRole.ROUTER))
                        .sorted(Comparator.comparing(ClusterNode::name))
                        .toList();
        latest.values().removeIf(told -> nowNanos - told.atNanos > FRESH_NANOS);
        Told own = latest.get(self);
        if (own == null || !digest.equals(plain) || nowNanos - own.atNanos >= TELL_EVERY_NANOS) {
            tell(digest, routers, nowNanos);
        }
        Map<String, List<String>> versions = new LinkedHashMap<>();
        for (ClusterNode router : routers) {
            Told told = latest.get(router.node());
            if (told != null) {
                versions.computeIfAbsent(told.digest, _ -> new ArrayList<>()).add(router.name());
            }
        }
        if (versions.size() < 2) {
            return List.of();
        }
        String message =
                versions.values().stream()
                        .map(names -> String.join(", ", names))
                        .collect(
                                Collectors.joining(
                                        "; another on ",
                                        "one version of the credentials is in force on ",
                                        ""));
        // Each rollout is a cause of its own, so two in a row do not add up.
        List<String> pairs =
                versions.keySet().stream()
                        .filter(other -> !other.equals(stretched))
                        .map(other ->
                                other.compareTo(stretched) < 0
                                        ? other + " " + stretched
                                        : stretched + " " + other)
                        .toList();
        return List.of(
                new Condition(AlarmKind.CREDENTIALS_DIFFER, "routers", message).withCauses(pairs));
    }

    private void tell(String digest, List<ClusterNode> routers, long nowNanos) {
        if (!digest.equals(plain)) {
            plain = digest;
            stretched = stretch(digest);
        }
        Message.CredentialsDigest message = new Message.CredentialsDigest(stretched);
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
