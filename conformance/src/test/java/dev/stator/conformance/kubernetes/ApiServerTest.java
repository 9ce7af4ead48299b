package dev.stator.conformance.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A real API server takes the chart and the plain manifest, under the strictest pod security. */
@Tag("soak")
class ApiServerTest {
    private static final String OLD = "registry.test/stator:1";
    private static final String NEW = "registry.test/stator:2";

    /** Stands in for a kind of the Prometheus Operator. It takes any spec. */
    private static final String DEFINITION =
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: %2$s.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              scope: Namespaced
              names: {kind: %1$s, plural: %2$s}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema:
                    openAPIV3Schema:
                      type: object
                      properties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    private final Path directory;
    private final Chart chart;
    private final ControlPlane kubernetes;
    private final Tool kubectl;

    ApiServerTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        this.directory = directory;
        chart = new Chart(directory);
        kubernetes = new ControlPlane(directory);
        kubectl = kubernetes.kubectl();
    }

    @BeforeEach
    void start() throws Exception {
        kubernetes.start();
        eventually(() ->
                kubectl.run(
                        "label",
                        "namespace/default",
                        "pod-security.kubernetes.io/enforce=restricted"));
    }

    @AfterEach
    void stop() {
        kubernetes.close();
    }

    @Test
    void anUpgradeOrARollbackRestartsNothingAndKeepsTheScale() throws Exception {
        createSecrets();
        chart.command("install", "stator", "").run();
        awaitPods(3);
        scaleAndAwait();
        assertThat(names("persistentvolumeclaims")).hasSize(6).contains("data-stator-b-1");
        List<String> before = field("pods", ".metadata.uid");

        chart.command("upgrade", "stator", "{image: '" + NEW + "', config: {featureLevel: 10}}")
                .run();
        assertUntouched(before);
        assertThat(field("configmaps", ".data")).anyMatch(it -> it.contains("featureLevel: 10"));
        assertThat(imagesAfterDeleting("stator-b-1")).containsExactly(OLD, OLD, OLD, NEW, OLD, OLD);

        before = field("pods", ".metadata.uid");
        chart.helm().run("rollback", "stator");
        assertUntouched(before);
        assertThat(field("configmaps", ".data")).noneMatch(it -> it.contains("featureLevel"));
        assertThat(imagesAfterDeleting("stator-b-1")).containsOnly(OLD);

        chart.helm().run("uninstall", "stator");
        assertThat(names("statefulsets")).isEmpty();
        assertThat(field("persistentvolumeclaims", ".metadata.deletionTimestamp"))
                .hasSize(6)
                .containsOnly("<none>");
    }

    @Test
    void everyValueGivesValidObjects() throws Exception {
        createSecrets();
        secret("https", "tls.crt", "tls.key");
        apply(DEFINITION.formatted("PodMonitor", "podmonitors"));
        apply(DEFINITION.formatted("PrometheusRule", "prometheusrules"));
        kubectl.run("wait", "--for=condition=Established", "--all", "customresourcedefinitions");
        // Unlike Helm, kubectl refuses unknown and repeated fields of every kind.
        apply(chart.render("stator", Chart.EVERYTHING).text(), "--dry-run=server");
        chart.command("install", "stator", Chart.EVERYTHING).run();
        awaitPods(3);
        assertThat(names("podmonitors,prometheusrules")).containsExactly("stator", "stator");
    }

    @Test
    void aSecretThatIsMissingOrWrongStopsTheInstallation() throws Exception {
        Tool install = chart.command("install", "stator", "");
        assertThat(install.refusal())
                .contains("Create the Secret keys in the namespace default")
                .contains("Create the Secret certificates", "Create the Secret bucket");
        secret("keys", "credentials.yaml=secretAccessKey: choose-a-secret");
        secret("certificates", "authority.crt", "authority.key", "stator-a-0.crt");
        secret("bucket", "AWS_ACCESS_KEY_ID");
        assertThat(install.refusal())
                .contains("The Secret keys has a secret from the manual's examples")
                .contains("Remove authority.key", "lacks stator-a-0.key", "lacks stator-c-0.crt")
                .contains("lacks AWS_SECRET_ACCESS_KEY");
        assertThat(names("statefulsets")).isEmpty();
    }

    @Test
    void thePlainManifestAndThenTheChartTakeOverTheObjectsOfTheReleasedOne() throws Exception {
        apply(Files.readString(Manifest.RELEASED));
        scaleAndAwait();
        String kinds =
                "pods,persistentvolumeclaims,statefulsets,services,configmaps,poddisruptionbudgets,networkpolicies";
        List<String> objects = field(kinds, ".metadata.uid");
        List<String> pods = field("pods", ".metadata.uid");

        apply(Files.readString(Manifest.PLAIN));
        assertUntouched(pods);
        assertThat(field(kinds, ".metadata.uid")).isEqualTo(objects);
        assertThat(names("secrets"))
                .containsExactly("stator-archive", "stator-keys")
                .allMatch(Manifest.read(Manifest.PLAIN).podSpec("stator-a").toString()::contains);

        secret("keys", "credentials.yaml");
        chart.command(
                        "install",
                        "stator",
                        "{rpcTls: {enabled: false}, archive: {secret: stator-archive}}")
                .run("--take-ownership", "--force-conflicts");
        assertUntouched(pods);
        assertThat(field(kinds, ".metadata.uid")).isEqualTo(objects);
        assertThat(imagesAfterDeleting("stator-a-0")).startsWith(OLD, "stator");
    }

    private void createSecrets() throws Exception {
        secret("keys", "credentials.yaml");
        secret("bucket", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");
        Stream<String> files =
                Stream.of("a", "b", "c")
                        .map(zone -> "stator-" + zone + "-0")
                        .flatMap(pod -> Stream.of(pod + ".crt", pod + ".key"));
        secret(
                "certificates",
                Stream.concat(Stream.of("authority.crt"), files).toArray(String[]::new));
    }

    /** Creates a Secret from entries KEY=VALUE, or KEY if the value does not matter. */
    private void secret(String name, String... entries) throws Exception {
        kubectl.with("create", "secret", "generic", name)
                .run(
                        Stream.of(entries)
                                .map(it ->
                                        "--from-literal=" + (it.contains("=") ? it : it + "=any"))
                                .toArray(String[]::new));
    }

    private void apply(String objects, String... flags) throws Exception {
        Path file = Files.writeString(directory.resolve("objects.yaml"), objects);
        kubectl.with("apply", "--validate=strict", "--filename=" + file).run(flags);
    }

    private void scaleAndAwait() throws Exception {
        kubectl.run("scale", "statefulset", "stator-a", "stator-b", "stator-c", "--replicas=2");
        awaitPods(6);
    }

    private void awaitPods(int count) {
        eventually(() -> assertThat(names("pods")).hasSize(count));
    }

    /** Waits until the controller has seen the last change, and finds the same pods. */
    private void assertUntouched(List<String> pods) throws Exception {
        eventually(() ->
                assertThat(field("statefulsets", ".status.observedGeneration"))
                        .isEqualTo(field("statefulsets", ".metadata.generation")));
        // The controller would begin a rolling update only with pods that are ready.
        assertThat(field("statefulsets", ".spec.updateStrategy.type")).containsOnly("OnDelete");
        assertThat(field("statefulsets", ".spec.replicas")).containsExactly("2", "2", "2");
        assertThat(field("pods", ".metadata.uid")).isEqualTo(pods);
    }

    private List<String> imagesAfterDeleting(String pod) throws Exception {
        kubectl.run("delete", "pod", pod);
        awaitPods(6);
        return field("pods", ".spec.containers[0].image");
    }

    private List<String> names(String kinds) throws Exception {
        return field(kinds, ".metadata.name");
    }

    /** Returns a field of each object, in the order of their names. */
    private List<String> field(String kinds, String path) throws Exception {
        return kubectl.run("get", kinds, "--no-headers", "--output=custom-columns=FIELD:" + path)
                .lines()
                .map(String::strip)
                .toList();
    }

    private void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2))
                .failFast(kubernetes::assertRuns)
                .untilAsserted(assertion);
    }
}
