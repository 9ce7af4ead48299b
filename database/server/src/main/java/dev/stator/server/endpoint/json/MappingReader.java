package dev.stator.server.endpoint.json;

import static dev.stator.server.endpoint.json.LambdaMembers.mustBe;
import static dev.stator.server.endpoint.json.LambdaMembers.structure;
import static dev.stator.server.endpoint.json.LambdaMembers.unsupported;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.Tag;
import dev.stator.interchange.json.Json;
import dev.stator.router.consumertable.Mapping.StartingPosition;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.operations.mappings.MappingRequest;
import dev.stator.router.operations.mappings.SettingsChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Reads the requests of Lambda's API. The bounds are those of its service model. */
final class MappingReader {
    static final String ITEM_FAILURES = "ReportBatchItemFailures";
    static final String EVENT_COUNT = "EventCount";

    /** Bounds names, ARNs and tags. The operations check their formats. */
    private static final int TEXT_CHARS_MAX = 1_024;

    private static final int FILTERS_MAX = 5;
    private static final int PATTERN_CHARS_MAX = 4_096;
    private static final int METRICS_MAX = 3;
    private static final int TAG_KEYS_MAX = 50;

    /** Lambda lists at most this many mappings, whatever MaxItems is. */
    private static final int LISTED_MAX = 100;

    private final LambdaMembers members;

    private MappingReader(LambdaMembers members) {
        this.members = members;
    }

    /**
     * @param routeMembers the members in the path and the query, which replace those of the body
     */
    static MappingRequest read(
            Operation operation, RequestReader in, List<Json.Member> routeMembers) {
        List<Json.Member> all = new ArrayList<>(LambdaMembers.entries("", in.requestAsTree()));
        all.addAll(routeMembers);
        return structure(
                "", new Json.Obj(all), members -> new MappingReader(members).read(operation));
    }

    private MappingRequest read(Operation operation) {
        return switch (operation) {
            case CREATE_EVENT_SOURCE_MAPPING -> create();
            case GET_EVENT_SOURCE_MAPPING -> new MappingRequest.Get(required("UUID"));
            case LIST_EVENT_SOURCE_MAPPINGS ->
                    new MappingRequest.Listing(
                            text("EventSourceArn"),
                            text("FunctionName"),
                            text("Marker"),
                            Math.min(
                                    members.integer("MaxItems", 1, 10_000).orElse(LISTED_MAX),
                                    LISTED_MAX));
            case UPDATE_EVENT_SOURCE_MAPPING ->
                    new MappingRequest.Update(required("UUID"), settings());
            case DELETE_EVENT_SOURCE_MAPPING -> new MappingRequest.Delete(required("UUID"));
            case LAMBDA_LIST_TAGS -> new MappingRequest.ListTags(required("Resource"));
            case LAMBDA_TAG_RESOURCE ->
                    new MappingRequest.TagResource(
                            required("Resource"), tags().orElseThrow(() -> missing("Tags")));
            case LAMBDA_UNTAG_RESOURCE ->
                    new MappingRequest.UntagResource(
                            required("Resource"),
                            members.list("TagKeys", TAG_KEYS_MAX).orElse(List.of()).stream()
                                    .map(key -> LambdaMembers.text("TagKeys", key, TEXT_CHARS_MAX))
                                    .toList());
            default -> throw new IllegalArgumentException("not of Lambda: " + operation);
        };
    }

    /**
     * Reads CreateEventSourceMapping. Members for other kinds of event source are refused before
     * missing members are reported.
     */
    private MappingRequest create() {
        Optional<String> source = text("EventSourceArn");
        Optional<String> position = text("StartingPosition");
        SettingsChange settings = settings();
        List<Tag> tags = tags().orElse(List.of());
        if (position.equals(Optional.of("AT_TIMESTAMP"))) {
            throw unsupported("StartingPosition AT_TIMESTAMP");
        }
        members.refuseRest();
        if (settings.functionName().isEmpty()) {
            throw missing("FunctionName");
        }
        return new MappingRequest.Create(
                UUID.randomUUID().toString(),
                source.orElseThrow(() -> missing("EventSourceArn")),
                position.map(MappingReader::position),
                settings,
                tags);
    }

    private static StartingPosition position(String given) {
        return switch (given) {
            case "TRIM_HORIZON" -> StartingPosition.TRIM_HORIZON;
            case "LATEST" -> StartingPosition.LATEST;
            default -> throw mustBe("StartingPosition", "TRIM_HORIZON or LATEST");
        };
    }

    private SettingsChange settings() {
        if (members.integer("TumblingWindowInSeconds", 0, 900).orElse(0) > 0) {
            throw unsupported("TumblingWindowInSeconds");
        }
        return new SettingsChange(
                text("FunctionName"),
                members.bool("Enabled"),
                members.integer("BatchSize", 1, 10_000),
                members.integer("MaximumBatchingWindowInSeconds", 0, 300),
                members.integer("ParallelizationFactor", 1, 10),
                members.integer("MaximumRecordAgeInSeconds", MappingSettings.UNLIMITED, 604_800),
                members.integer("MaximumRetryAttempts", MappingSettings.UNLIMITED, 10_000),
                members.bool("BisectBatchOnFunctionError"),
                members.list("FunctionResponseTypes", 1).map(MappingReader::reportsItemFailures),
                members.take("FilterCriteria")
                        .map(it -> structure("FilterCriteria", it, MappingReader::patterns)),
                members.take("DestinationConfig")
                        .map(it -> structure("DestinationConfig", it, MappingReader::destination)),
                members.take("MetricsConfig")
                        .map(it -> structure("MetricsConfig", it, MappingReader::asksForMetrics)));
    }

    /**
     * Returns whether EventCount is requested. Lambda's other metrics apply only to Kafka, and are
     * refused.
     */
    private static boolean asksForMetrics(LambdaMembers config) {
        List<Json> metrics = config.list("Metrics", METRICS_MAX).orElse(List.of());
        if (!metrics.stream().allMatch(new Json.Text(EVENT_COUNT)::equals)) {
            throw mustBe("Metrics", "empty or " + EVENT_COUNT);
        }
        return !metrics.isEmpty();
    }

    private static boolean reportsItemFailures(List<Json> types) {
        if (!types.stream().allMatch(new Json.Text(ITEM_FAILURES)::equals)) {
            throw mustBe("FunctionResponseTypes", "empty or " + ITEM_FAILURES);
        }
        return !types.isEmpty();
    }

    private static List<String> patterns(LambdaMembers criteria) {
        return criteria.list("Filters", FILTERS_MAX).orElse(List.of()).stream()
                .map(it -> structure("A filter", it, f -> f.text("Pattern", PATTERN_CHARS_MAX)))
                .map(pattern -> pattern.orElseThrow(() -> missing("Pattern")))
                .toList();
    }

    private static String destination(LambdaMembers config) {
        return config.take("OnFailure")
                .flatMap(it ->
                        structure("OnFailure", it, f -> f.text("Destination", TEXT_CHARS_MAX)))
                .orElse("");
    }

    private Optional<List<Tag>> tags() {
        return members.take("Tags")
                .map(tags ->
                        LambdaMembers.entries("Tags", tags).stream()
                                .map(MappingReader::tag)
                                .toList());
    }

    private static Tag tag(Json.Member entry) {
        return new Tag(
                LambdaMembers.text("The key of a tag", new Json.Text(entry.name()), TEXT_CHARS_MAX),
                LambdaMembers.text("The value of a tag", entry.value(), TEXT_CHARS_MAX));
    }

    private Optional<String> text(String name) {
        return members.text(name, TEXT_CHARS_MAX);
    }

    private String required(String name) {
        return text(name).orElseThrow(() -> missing(name));
    }

    private static RuntimeException missing(String name) {
        return mustBe(name, "given");
    }
}
