package dev.stator.server.startup.seed;

import static dev.stator.server.startup.seed.ReplicaDefinition.PROTECTION;
import static dev.stator.server.startup.seed.ReplicaDefinition.TABLE_CLASS;

import dev.stator.interchange.DisplayText;
import dev.stator.server.startup.seed.Intrinsics.UnresolvedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the Replicas of a template's global tables. */
final class TemplateReplicas {
    private static final String REGION = "Region";
    private static final Pattern REPLICA_MEMBERS =
            Pattern.compile(String.join("|", REGION, "Tags", TABLE_CLASS, PROTECTION));

    private final List<String> regions;
    private final Intrinsics intrinsics;

    /**
     * Creates a reader.
     *
     * @param regions the server's regions; the first stands for the region of the stack
     */
    TemplateReplicas(String file, JsonNode root, List<String> regions) {
        this.regions = regions;
        intrinsics = new Intrinsics(file, root, Optional.of(regions.getFirst()));
    }

    /**
     * Returns the replicas in the other regions.
     *
     * @param table a CreateTable request, which gets the settings of the first region's replica
     */
    List<ReplicaDefinition> read(JsonNode replicas, ObjectNode table, Consumer<String> warnings)
            throws SeedException {
        if (replicas.isMissingNode()) {
            return List.of();
        }
        if (regions.size() == 1) {
            warnings.accept("Replicas is left out: it needs --regions with several regions");
            return List.of();
        }
        Map<String, ObjectNode> found = new LinkedHashMap<>();
        for (JsonNode replica : resolve(replicas, warnings)) {
            String region = replica.path(REGION).asString("");
            if (!regions.contains(region)) {
                warnings.accept(
                        region.isEmpty()
                                ? "a replica is left out: it has no Region"
                                : "a replica is left out: --regions lacks "
                                        + DisplayText.text(region));
            } else if (found.containsKey(region)) {
                warnings.accept("a second replica in " + region + " is left out");
            } else {
                ObjectNode members =
                        Template.retainKnown(REPLICA_MEMBERS, replica, region + ".", warnings);
                Template.restoreTypes(members);
                found.put(region, members.without(REGION));
            }
        }
        ObjectNode own = found.remove(regions.getFirst());
        if (own == null) {
            warnings.accept("the table is also in " + regions.getFirst() + ", which gets the seed");
        } else {
            table.setAll(own);
        }
        List<ReplicaDefinition> others = new ArrayList<>();
        found.forEach((region, members) -> {
            if (table.has(TABLE_CLASS) && !members.has(TABLE_CLASS)) {
                members.put(TABLE_CLASS, "STANDARD"); // It would inherit the table's class.
            }
            others.add(new ReplicaDefinition(region, members));
        });
        return others;
    }

    /** Resolves each replica separately, unless a function gives the whole list. */
    private List<JsonNode> resolve(JsonNode replicas, Consumer<String> warnings)
            throws SeedException {
        List<JsonNode> resolved = new ArrayList<>();
        for (JsonNode part : replicas.isArray() ? replicas : List.of(replicas)) {
            try {
                JsonNode value = intrinsics.resolve(part, warnings);
                if (value.isArray()) {
                    value.forEach(resolved::add);
                } else if (!value.isNull()) {
                    resolved.add(value);
                }
            } catch (UnresolvedException e) {
                warnings.accept("a replica is left out: " + e.getMessage());
            }
        }
        return resolved;
    }
}
