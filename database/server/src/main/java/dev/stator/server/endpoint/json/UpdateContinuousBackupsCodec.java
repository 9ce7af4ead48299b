package dev.stator.server.endpoint.json;

import dev.stator.model.error.ApiException;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.router.operations.backups.UpdateContinuousBackupsRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the JSON of UpdateContinuousBackups. It is answered as DescribeContinuousBackups
 * is.
 */
final class UpdateContinuousBackupsCodec {
    private static final String PATH = "pointInTimeRecoverySpecification";
    private static final NumberMember PERIOD =
            new NumberMember("recoveryPeriodInDays", 1, PointInTimeRecovery.PERIOD_DAYS_MAX);

    private record RecoverySpecification(@Nullable Boolean enabled, @Nullable Integer days) {}

    private UpdateContinuousBackupsCodec() {}

    static UpdateContinuousBackupsRequest read(RequestReader in) {
        String tableName = null;
        RecoverySpecification specification = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "PointInTimeRecoverySpecification" -> specification = specification(in);
                default -> in.skip();
            }
        }
        in.endRequest();
        String name = TableNames.required(tableName);
        Violations violations = new Violations();
        TableNames.checkControlPlane(name, violations);
        check(specification, violations);
        violations.throwIfAny();
        return new UpdateContinuousBackupsRequest(
                name, periodDays(Objects.requireNonNull(specification)));
    }

    private static RecoverySpecification specification(RequestReader in) {
        Boolean enabled = null;
        Integer days = null;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "PointInTimeRecoveryEnabled" -> enabled = in.bool();
                case "RecoveryPeriodInDays" -> days = in.integer();
                default -> in.skip();
            }
        }
        return new RecoverySpecification(enabled, days);
    }

    private static void check(
            @Nullable RecoverySpecification specification, Violations violations) {
        if (specification == null) {
            violations.addNull(PATH);
            return;
        }
        if (specification.days() != null) {
            PERIOD.checkRequired(PATH, specification.days().longValue(), violations);
        }
        if (specification.enabled() == null) {
            violations.addNull(PATH + ".pointInTimeRecoveryEnabled");
        }
    }

    private static int periodDays(RecoverySpecification specification) {
        if (Boolean.TRUE.equals(specification.enabled())) {
            return Objects.requireNonNullElse(
                    specification.days(), PointInTimeRecovery.PERIOD_DAYS_MAX);
        }
        if (specification.days() != null) {
            throw ApiException.validation(
                    "Invalid Request: Cannot specify RecoveryPeriodInDays when disabling point-in-time recovery.");
        }
        return 0;
    }
}
