package dev.stator.protocol.items;

import dev.stator.generator.Fixed;
import dev.stator.model.key.PlacementKey;

/**
 * What a region has of a key, without the attributes.
 *
 * @param checksum of the attributes, and equal in all regions; zero for a tombstone
 */
public record KeyVersion(PlacementKey key, Version version, @Fixed long checksum) {}
