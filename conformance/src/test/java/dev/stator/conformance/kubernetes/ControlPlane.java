package dev.stator.conformance.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.Installed;
import dev.stator.conformance.clients.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Kubernetes without machines, on 127.0.0.1: etcd, the API server and the controller of
 * StatefulSets. Pods and volume claims are created, and stay pending.
 */
final class ControlPlane implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final Path home;
    private final Path programs = Tool.find("kube-apiserver").resolve("..").normalize();

    /** The servers by their logs. */
    private final LinkedHashMap<Path, Process> servers = new LinkedHashMap<>();

    ControlPlane(Path home) {
        this.home = home;
    }

    Tool kubectl() {
        return tool("kubectl");
    }

    private Tool tool(String name) {
        Path program = programs.resolve(name);
        Installed.require(Files.isExecutable(program), name + " is beside kube-apiserver");
        return Tool.of(home, program);
    }

    void start() throws IOException, GeneralSecurityException {
        String etcd = "http://" + HOST + ":" + Loopback.freePort(HOST);
        String peer = "http://" + HOST + ":" + Loopback.freePort(HOST);
        int port = Loopback.freePort(HOST);
        writeCredentials(port);
        serve(
                "etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer);
        serve(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=" + HOST,
                "--advertise-address=" + HOST,
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--service-cluster-ip-range=127.2.0.0/24",
                "--cert-dir=.",
                "--token-auth-file=tokens.csv",
                "--authorization-mode=RBAC",
                "--service-account-issuer=https://" + HOST,
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key");
        await().atMost(Duration.ofMinutes(3))
                .failFast(this::assertRuns)
                .untilAsserted(() -> kubectl().run("get", "--raw=/readyz"));
        serve(
                "kube-controller-manager",
                "--kubeconfig=" + Tool.KUBECONFIG,
                "--controllers=statefulset,serviceaccount",
                "--leader-elect=false",
                "--secure-port=0");
    }

    private void writeCredentials(int port) throws IOException, GeneralSecurityException {
        KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        Files.writeString(
                home.resolve("accounts.key"),
                "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
                        .formatted(
                                Base64.getMimeEncoder()
                                        .encodeToString(keys.getPrivate().getEncoded())));
        String token = UUID.randomUUID().toString();
        Files.writeString(home.resolve("tokens.csv"), token + ",test,test,system:masters\n");
        Files.writeString(
                home.resolve(Tool.KUBECONFIG),
                """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "https://%s:%d", certificate-authority: apiserver.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                """
                        .formatted(HOST, port, token));
    }

    private void serve(String name, String... arguments) throws IOException {
        Path log = home.resolve(name + ".log");
        servers.put(log, tool(name).with(arguments).start(log, Map.of()));
    }

    void assertRuns() throws IOException {
        for (Map.Entry<Path, Process> server : servers.entrySet()) {
            assertThat(server.getValue().isAlive()).as(Files.readString(server.getKey())).isTrue();
        }
    }

    @Override
    public void close() {
        servers.reversed().values().forEach(server -> server.destroyForcibly().onExit().join());
    }
}
