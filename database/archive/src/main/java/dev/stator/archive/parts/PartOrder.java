package dev.stator.archive.parts;

/**
 * A part, with the state of the archiver that it needs.
 *
 * @param level the feature level in force
 * @param keyId of the key that encrypts new objects; empty without one
 * @param isUrgent whether the archive is behind, so that the worker must not yield to clients
 */
public record PartOrder(long epoch, int level, String keyId, boolean isUrgent, ArchivePart part) {}
