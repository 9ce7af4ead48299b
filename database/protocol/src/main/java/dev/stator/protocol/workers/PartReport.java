package dev.stator.protocol.workers;

/** A worker's state of one {@link WorkPart}. */
public record PartReport(long id, PartState state) {}
