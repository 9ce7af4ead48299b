package dev.stator.server.endpoint.json;

import dev.stator.router.consumertable.FailureDestination;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.mappings.MappingRequest;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.function.BiConsumer;
import tools.jackson.core.JsonGenerator;

/** Writes the answers of Lambda's API. */
final class MappingWriter {
    private MappingWriter() {}

    static void writeListed(MappingRequest.Listed listed, JsonGenerator out) {
        out.writeArrayPropertyStart("EventSourceMappings");
        for (MappingRequest.Described described : listed.mappings()) {
            out.writeStartObject();
            write(described, out);
            out.writeEndObject();
        }
        out.writeEndArray();
        StringsWriter.writeOptional("NextMarker", listed.nextMarker(), out);
    }

    static void writeTags(MappingRequest.Tags tags, JsonGenerator out) {
        out.writeObjectPropertyStart("Tags");
        tags.tags().forEach(out::writeStringProperty);
        out.writeEndObject();
    }

    static void write(MappingRequest.Described described, JsonGenerator out) {
        Mapping mapping = described.stored().mapping();
        MappingSettings settings = mapping.settings();
        BiConsumer<String, IamResource> arn =
                (name, resource) ->
                        out.writeStringProperty(
                                name, resource.toArn(mapping.region(), mapping.accountId()));
        out.writeStringProperty("UUID", mapping.uuid());
        arn.accept("EventSourceMappingArn", IamResource.OfLambda.mapping(mapping.uuid()));
        arn.accept("EventSourceArn", IamResource.of(mapping.stream()));
        arn.accept("FunctionArn", IamResource.OfLambda.function(settings.functionName()));
        out.writeStringProperty("StartingPosition", mapping.startingPosition().name());
        writeSettings(settings, out);
        out.writeObjectPropertyStart("DestinationConfig");
        out.writeObjectPropertyStart("OnFailure");
        if (settings.failureDestination().isPresent()) {
            arn.accept(
                    "Destination",
                    switch (settings.failureDestination().get()) {
                        case FailureDestination.Bucket(String name) -> new IamResource.Bucket(name);
                        case FailureDestination.Queue(String queue) -> new IamResource.Queue(queue);
                    });
        }
        out.writeEndObject();
        out.writeEndObject();
        writeState(described, out);
    }

    private static void writeSettings(MappingSettings settings, JsonGenerator out) {
        out.writeNumberProperty("BatchSize", settings.batchSize());
        out.writeNumberProperty("MaximumBatchingWindowInSeconds", settings.batchingWindowSeconds());
        out.writeNumberProperty("ParallelizationFactor", settings.parallelizationFactor());
        out.writeNumberProperty("MaximumRecordAgeInSeconds", settings.recordAgeSecondsMax());
        out.writeNumberProperty("MaximumRetryAttempts", settings.retriesMax());
        out.writeBooleanProperty("BisectBatchOnFunctionError", settings.bisects());
        out.writeNumberProperty("TumblingWindowInSeconds", 0);
        out.writeArrayPropertyStart("FunctionResponseTypes");
        if (settings.reportsItemFailures()) {
            out.writeString(MappingReader.ITEM_FAILURES);
        }
        out.writeEndArray();
        if (settings.asksForMetrics()) {
            out.writeObjectPropertyStart("MetricsConfig");
            out.writeArrayPropertyStart("Metrics");
            out.writeString(MappingReader.EVENT_COUNT);
            out.writeEndArray();
            out.writeEndObject();
        }
        if (!settings.filterPatterns().isEmpty()) {
            out.writeObjectPropertyStart("FilterCriteria");
            out.writeArrayPropertyStart("Filters");
            for (String pattern : settings.filterPatterns()) {
                out.writeStartObject();
                out.writeStringProperty("Pattern", pattern);
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeEndObject();
        }
    }

    /**
     * Writes the state and progress. Lambda has no RecordCounts, so SDKs skip it. The console shows
     * it.
     */
    private static void writeState(MappingRequest.Described described, JsonGenerator out) {
        StoredMapping stored = described.stored();
        MappingProgress progress = stored.progress();
        String state = stored.state().name();
        out.writeStringProperty(
                "State", state.charAt(0) + state.substring(1).toLowerCase(Locale.ROOT));
        out.writeStringProperty(
                "StateTransitionReason",
                progress.stopReason()
                        .filter(_ -> !stored.isDeleting())
                        .orElse(
                                "User action"
                                        + described.warning().map(it -> ". " + it).orElse("")));
        out.writeNumberProperty("LastModified", BigDecimal.valueOf(stored.modifiedAtMillis(), 3));
        out.writeStringProperty("LastProcessingResult", progress.lastResult());
        out.writeObjectPropertyStart("RecordCounts");
        out.writeNumberProperty("Delivered", progress.delivered());
        out.writeNumberProperty("GivenUp", progress.givenUp());
        out.writeNumberProperty("Trimmed", progress.trimmed());
        out.writeEndObject();
    }
}
