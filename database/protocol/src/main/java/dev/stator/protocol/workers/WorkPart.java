package dev.stator.protocol.workers;

/**
 * One attempt at some work.
 *
 * @param id its sender uses it for no other attempt
 */
public record WorkPart(long id, Work work) {}
