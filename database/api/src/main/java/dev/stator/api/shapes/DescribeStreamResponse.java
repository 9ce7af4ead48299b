package dev.stator.api.shapes;

/** A stream. */
public record DescribeStreamResponse(StreamDescription streamDescription) implements ApiResponse {}
