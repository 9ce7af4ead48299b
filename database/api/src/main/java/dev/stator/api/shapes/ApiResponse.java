package dev.stator.api.shapes;

/** The answer to an API request that succeeded, as it goes over the wire. */
public interface ApiResponse {}
