package dev.stator.core.operations.api;

import dev.stator.core.wire.ArchiveListing;
import dev.stator.core.wire.LossListing;

/** Answers DescribeArchive and AcceptLoss. */
public record ArchiveResponse(ArchiveListing archive, LossListing losses) implements ApiResponse {}
