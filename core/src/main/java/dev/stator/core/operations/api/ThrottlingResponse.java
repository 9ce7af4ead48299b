package dev.stator.core.operations.api;

import dev.stator.core.wire.ThrottlingMode;
import dev.stator.core.wire.ThrottlingSetting;

/** Answers ConfigureThrottling with the mode that is in force, and the setting. */
public record ThrottlingResponse(ThrottlingMode mode, ThrottlingSetting setting)
        implements ApiResponse {}
