package dev.stator.api.shapes;

/** The answer to a DescribeStream. */
public record DescribeStreamResponse(StreamDescription streamDescription) implements ApiResponse {}
