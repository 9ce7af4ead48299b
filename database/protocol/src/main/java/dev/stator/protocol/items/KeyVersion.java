package dev.stator.protocol.items;

import dev.stator.generator.Fixed;
import dev.stator.model.key.PlacementKey;

/**
 * A region's version of an item, without the attributes.
 *
 * @param checksum of the attributes, and equal in all regions; zero for a tombstone
 */
public record KeyVersion(PlacementKey key, Version version, @Fixed long checksum) {}
