package dev.stator.conformance.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Objects of Kubernetes, as YAML. */
record Manifest(String text) {
    static final Path PLAIN = Chart.ROOT.resolve("packaging/kubernetes/stator.yaml");
    static final Path RELEASED =
            Path.of("src/test/resources/released/kubernetes-1ba1ada7.yaml").toAbsolutePath();
    static final YAMLMapper YAML = new YAMLMapper();

    static Manifest read(Path file) throws IOException {
        return new Manifest(Files.readString(file));
    }

    List<JsonNode> objects() {
        try (MappingIterator<JsonNode> all = YAML.readerFor(JsonNode.class).readValues(text)) {
            return all.readAll().stream().filter(JsonNode::isObject).toList();
        }
    }

    JsonNode object(String kind, String name) {
        return objects().stream()
                .filter(it -> it.at("/kind").asString().equals(kind))
                .filter(it -> it.at("/metadata/name").asString().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " " + name + " in " + text));
    }

    /** Returns the nodes' configuration. */
    JsonNode configuration(String release) {
        return YAML.readTree(object("ConfigMap", release).at("/data/cluster.yaml").asString());
    }

    JsonNode podSpec(String statefulSet) {
        return object("StatefulSet", statefulSet).at("/spec/template/spec");
    }
}
