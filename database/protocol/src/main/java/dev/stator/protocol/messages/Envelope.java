package dev.stator.protocol.messages;

/** A message on its way. It may be lost, delayed, duplicated and reordered. */
public record Envelope(Address from, Address to, Message message) {}
