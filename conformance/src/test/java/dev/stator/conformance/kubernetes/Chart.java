package dev.stator.conformance.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs Helm on the chart. */
final class Chart {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    static final Path DIRECTORY = ROOT.resolve("packaging/helm/stator");

    /** The least that an installation needs. */
    private static final String REQUIRED =
            """
            image: registry.test/stator:1
            zones: {a: north, b: east, c: west}
            credentialsSecret: keys
            rpcTls: {secret: certificates}
            archive: {url: "s3://archive/stator", secret: bucket}
            """;

    /** Uses every value that is off by default. */
    static final String EVERYTHING =
            """
            imagePullSecrets: [registry]
            zoneLabel: kubernetes.io/hostname
            rpcTls: {required: false}
            archive: {endpoint: "https://127.0.0.1:9000"}
            storage: {size: 1Ti, className: fast}
            cpu: 0.5
            memory: 8Gi
            monitoring: {podMonitor: true, prometheusRule: true, labels: {release: prometheus}}
            config: {tls: {certificate: /etc/stator-secrets/https/tls.crt, key: /etc/stator-secrets/https/tls.key}}
            extraSecrets: [https]
            env: [{name: STATOR_MEMORY, value: 50%}]
            serviceAccountName: default
            tolerations: [{key: database, operator: Exists}]
            """;

    private final Tool helm;

    Chart(Path home) {
        helm = Tool.of(home, Tool.find("helm"));
    }

    Tool helm() {
        return helm;
    }

    /** Returns a command of Helm for a release with the required values, and these above them. */
    Tool command(String verb, String release, String values) throws IOException {
        return helm.with(verb, release, DIRECTORY.toString())
                .with("--values=" + file(REQUIRED), "--values=" + file(values));
    }

    Manifest render(String release, String values) throws IOException, InterruptedException {
        return new Manifest(command("template", release, values).run());
    }

    private Path file(String values) throws IOException {
        return Files.writeString(Files.createTempFile(helm.home(), "values", ".yaml"), values);
    }
}
