package dev.stator.core.operations.api;

import dev.stator.core.wire.ArchiveListing;

/** Answers {@link DescribeArchiveRequest}. */
public record ArchiveResponse(ArchiveListing archive) implements ApiResponse {}
