package dev.stator.router.routing;

import dev.stator.model.admin.ErrorReason;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.stream.IntStream;

/** Classifies the errors that tools must distinguish from others of the same type. */
public final class ErrorReasons {
    private static final List<ApiError> OF_LEVEL =
            List.of(
                    FeatureLevel.NO_CHANGE_OF_NODES_YET,
                    FeatureLevel.NO_SPLITS_YET,
                    FeatureLevel.NO_HEAT_MAP_YET,
                    FeatureLevel.NO_ARCHIVE_YET,
                    FeatureLevel.NO_RESTORES_YET,
                    FeatureLevel.NO_THROTTLING_YET,
                    FeatureLevel.NO_INSIGHTS_YET,
                    FeatureLevel.NO_REPLACEMENT_YET);

    private ErrorReasons() {}

    public static ErrorReason of(ApiError error) {
        if (error.equals(RouterErrors.NO_CONTROL_PLANE)) {
            return ErrorReason.NO_QUORUM;
        }
        boolean isOfLevel =
                OF_LEVEL.contains(error)
                        || IntStream.rangeClosed(FeatureLevel.FIRST, FeatureLevel.HIGHEST)
                                .mapToObj(FeatureLevel::notYet)
                                .anyMatch(error::equals);
        return isOfLevel ? ErrorReason.FEATURE_LEVEL : ErrorReason.OTHER;
    }
}
