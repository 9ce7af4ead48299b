package dev.stator.router.routing;

import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;

/**
 * The partition that has served an authorized request for one partition key.
 *
 * @param keyName the attribute that is the partition key of the table or index
 * @param needsLeader false if any storage replica could have served the request
 */
public record UsedRoute(String keyName, PartitionRoute route, boolean needsLeader) {}
