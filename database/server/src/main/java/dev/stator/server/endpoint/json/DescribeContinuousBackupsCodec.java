package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.DescribeContinuousBackupsResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.router.operations.backups.DescribeContinuousBackupsRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DescribeContinuousBackups. */
final class DescribeContinuousBackupsCodec {
    private DescribeContinuousBackupsCodec() {}

    static DescribeContinuousBackupsRequest read(RequestReader in) {
        return new DescribeContinuousBackupsRequest(TableNameReader.read(in));
    }

    static void write(DescribeContinuousBackupsResponse response, JsonGenerator out) {
        out.writeObjectPropertyStart("ContinuousBackupsDescription");
        out.writeStringProperty("ContinuousBackupsStatus", "ENABLED");
        out.writeObjectPropertyStart("PointInTimeRecoveryDescription");
        out.writeStringProperty(
                "PointInTimeRecoveryStatus",
                response.pointInTimeRecovery().isPresent() ? "ENABLED" : "DISABLED");
        response.pointInTimeRecovery().ifPresent(recovery -> write(recovery, out));
        out.writeEndObject();
        out.writeEndObject();
    }

    private static void write(PointInTimeRecovery recovery, JsonGenerator out) {
        out.writeNumberProperty("RecoveryPeriodInDays", recovery.recoveryPeriodInDays());
        StringsWriter.writeTime(
                "EarliestRestorableDateTime", recovery.earliestRestorableMillis(), out);
        if (recovery.knowsLatest()) {
            StringsWriter.writeTime(
                    "LatestRestorableDateTime", recovery.latestRestorableMillis(), out);
        }
    }
}
