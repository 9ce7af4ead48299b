package dev.stator.core.operations.api;

import dev.stator.core.wire.ArchiveListing;
import dev.stator.core.wire.LossListing;

/** Answers {@link DescribeArchiveRequest} and {@link AcceptLossRequest}. */
public record ArchiveResponse(ArchiveListing archive, LossListing losses) implements ApiResponse {}
