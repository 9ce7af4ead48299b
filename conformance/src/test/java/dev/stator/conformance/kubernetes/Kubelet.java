package dev.stator.conformance.kubernetes;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.clients.Loopback;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Stands in for the kubelet, the image and DNS: runs a pod's command as a process, with the volumes
 * and variables that its StatefulSet declares.
 *
 * <p>A process has no file system and no network of its own. So in the command and the ConfigMap,
 * paths move below the pod's directory, the container's ports become free ones, and 0.0.0.0 becomes
 * the pod's loopback address.
 */
final class Kubelet implements AutoCloseable {
    /** Those of the image's programs that are not replaced by {@link #program}. */
    private static final List<String> BUSYBOX = List.of("cat", "cp", "grep", "sed");

    private final Path directory;
    private final Path programs;
    private final Map<Integer, Integer> freePorts = new HashMap<>();
    private final List<Pod> pods = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    Kubelet(Path directory) throws IOException {
        this.directory = directory;
        programs = Files.createDirectories(directory.resolve("bin"));
        for (String name : BUSYBOX) {
            Files.createSymbolicLink(programs.resolve(name), Tool.find("busybox"));
        }
        program("getent", "grep \" $2$\" '" + hosts() + "'");
    }

    /** The names of the pods, in the format of /etc/hosts. */
    Path hosts() {
        return directory.resolve("hosts");
    }

    /** Puts a script on the PATH of all pods. */
    void program(String name, String script) throws IOException {
        Path program = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + script + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    /** Returns the directory whose files are the entries of a Secret. */
    Path secret(String name) throws IOException {
        return Files.createDirectories(directory.resolve("secrets").resolve(name));
    }

    Pod create(Manifest manifest, String name) throws IOException {
        Pod pod = new Pod(manifest, name, Loopback.host(pods.size() + 1));
        pods.add(pod);
        return pod;
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    final class Pod {
        private final String name;
        private final String address;
        private final Path root;
        private final JsonNode spec;
        private final JsonNode container;

        private Pod(Manifest manifest, String name, String address) throws IOException {
            this.name = name;
            this.address = address;
            root = Files.createDirectories(directory.resolve("pod-" + pods.size()));
            JsonNode set = manifest.object("StatefulSet", name.replaceFirst("-\\d+$", ""));
            spec = set.at("/spec/template/spec");
            container = spec.at("/containers/0");
            String host = name + "." + set.at("/spec/serviceName").asString();
            Files.writeString(hosts(), address + " " + host + "\n", CREATE, APPEND);
            for (JsonNode port : container.path("ports")) {
                freePorts.putIfAbsent(
                        port.path("containerPort").asInt(), Loopback.freePort(address));
            }
            mount(manifest);
        }

        /** Mounts the volumes. A further call updates the ConfigMap's files. */
        void mount(Manifest manifest) throws IOException {
            for (JsonNode mount : container.path("volumeMounts")) {
                Path path = file(mount.path("mountPath").asString());
                JsonNode volume = named(spec.path("volumes"), mount.path("name").asString());
                if (!volume.has("secret")) {
                    Files.createDirectories(path);
                } else if (!Files.exists(path)) {
                    Files.createDirectories(path.resolve("..").normalize());
                    Files.createSymbolicLink(
                            path, secret(volume.at("/secret/secretName").asString()));
                }
                if (volume.has("configMap")) {
                    JsonNode map =
                            manifest.object("ConfigMap", volume.at("/configMap/name").asString());
                    for (Map.Entry<String, JsonNode> entry : map.path("data").properties()) {
                        Files.writeString(
                                path.resolve(entry.getKey()), local(entry.getValue().asString()));
                    }
                }
            }
        }

        private static JsonNode named(JsonNode list, String name) {
            return list.valueStream()
                    .filter(it -> it.path("name").asString().equals(name))
                    .findFirst()
                    .orElse(Manifest.YAML.missingNode());
        }

        private String local(String text) {
            String moved =
                    text.replaceAll(
                                    "(?<![\\w/])/(etc/stator|run/stator|data)\\b",
                                    Matcher.quoteReplacement(root.toString()) + "$0")
                            .replaceAll(
                                    "(rpc: \\\\?\"([^:]+):\\d+\\\\?\", http: \\\\?\")0\\.0\\.0\\.0",
                                    "$1$2")
                            .replace("0.0.0.0", address);
            for (Map.Entry<Integer, Integer> port : freePorts.entrySet()) {
                moved = moved.replaceAll(":" + port.getKey() + "\\b", ":" + port.getValue());
            }
            return moved;
        }

        /** Starts the container, or restarts it after it has ended. */
        Process start() throws IOException {
            Map<String, String> variables = new HashMap<>();
            for (JsonNode source : container.path("envFrom")) {
                try (Stream<Path> entries =
                        Files.list(secret(source.at("/secretRef/name").asString()))) {
                    for (Path entry : entries.toList()) {
                        variables.put(entry.getFileName().toString(), Files.readString(entry));
                    }
                }
            }
            for (JsonNode variable : container.path("env")) {
                boolean isAddress =
                        variable.at("/valueFrom/fieldRef/fieldPath")
                                .asString("")
                                .equals("status.podIP");
                variables.put(
                        variable.path("name").asString(),
                        isAddress ? address : variable.path("value").asString());
            }
            variables.put("HOSTNAME", name);
            variables.put("PATH", programs.toString());
            List<String> command =
                    container
                            .path("command")
                            .valueStream()
                            .map(it -> local(it.asString()))
                            .toList();
            Process process = new Tool(root, command).start(root.resolve("log"), variables);
            processes.add(process);
            return process;
        }

        /** Returns what the container has printed since its last start. */
        String log() throws IOException {
            return Files.readString(root.resolve("log"));
        }

        /** Returns where a path of the container is. */
        Path file(String path) {
            return root.resolve(path.substring(1));
        }

        String address() {
            return address;
        }

        /** Returns the URL of the container's port with this name. */
        URI url(String port) {
            int declared = named(container.path("ports"), port).path("containerPort").asInt();
            return URI.create(
                    "http://" + address + ":" + Objects.requireNonNull(freePorts.get(declared)));
        }

        URI readinessProbe() {
            JsonNode get = container.at("/readinessProbe/httpGet");
            return url(get.path("port").asString()).resolve(get.path("path").asString());
        }
    }
}
