package dev.stator.core.operations.api;

/** A request of one of the operations of the Streams API. */
public sealed interface StreamsRequest extends ApiRequest
        permits ListStreamsRequest,
                DescribeStreamRequest,
                GetShardIteratorRequest,
                GetRecordsRequest {}
