package dev.stator.core.wire;

import dev.stator.replication.GroupId;
import org.jspecify.annotations.Nullable;

/** States who takes each kind of message. */
public final class Recipients {
    private Recipients() {}

    /**
     * Whether a role takes messages of this kind. What comes over the network may be for nobody.
     */
    public static boolean isFor(Message message, Address.Role role) {
        return switch (message) {
            case Message.Replication _,
                    Message.Bundle _,
                    Message.BetweenNodes _,
                    Message.DiskFull _,
                    Message.PartitionCall _,
                    Message.HostReplica _,
                    Message.DropReplica _,
                    SnapshotMessage _,
                    Message.Scrub _,
                    MembershipMessage.ChangeMembers _,
                    MembershipMessage.JoinGroup _,
                    MembershipMessage.TellRemoved _,
                    SplitMessage.SplitPartition _,
                    SplitMessage.HostChild _,
                    IndexMessage.DefineTable _,
                    IndexMessage.EndStreamShard _,
                    IndexMessage.TakeChanges _,
                    IndexMessage.ChangesTaken _,
                    IndexMessage.AboutGap _,
                    IndexMessage.ChangesNotTaken _ ->
                    role == Address.Role.STORAGE;
            case CanaryMessage _ -> false;
            case Message.PartitionAnswer _ ->
                    role == Address.Role.ROUTER || role == Address.Role.ADMIN;
            case MetadataMessage.GroupsEnded _ ->
                    role == Address.Role.STORAGE || role == Address.Role.ADMIN;
            case MetadataMessage.PushRoutes _ ->
                    role == Address.Role.MEMDS || role == Address.Role.ADMIN;
            case MetadataMessage.PushTables _,
                    MetadataMessage.PushPieces _,
                    MetadataMessage.PushSplits _,
                    MetadataMessage.CompareRoutes _,
                    MetadataMessage.RoutesCompared _,
                    MetadataMessage.FindGroup _,
                    TokenMessage.AskTokens _,
                    MetadataMessage.FindTable _,
                    MetadataMessage.FindPartition _ ->
                    role == Address.Role.MEMDS;
            case MetadataMessage.TableFound _,
                    MetadataMessage.PartitionFound _,
                    MetadataMessage.GroupFound _,
                    TokenMessage.GrantTokens _,
                    AdminMessage.AdminAnswer _ ->
                    role == Address.Role.ROUTER;
            case Message.ReplicaHosted _,
                    Message.ReplicaDropped _,
                    IndexMessage.TableDefined _,
                    SplitMessage.FindingsTold _,
                    SplitMessage.SplitDecided _,
                    MetadataMessage.ReplicasHeld _,
                    MetadataMessage.ContentsCounted _,
                    MetadataMessage.TablesTaken _,
                    MetadataMessage.PushNodes _,
                    MetadataMessage.ProgressTold _,
                    MetadataMessage.AskUsage _,
                    MetadataMessage.UsageTold _,
                    Message.AboutSpool _,
                    ThrottlingMessage _,
                    AdminMessage.AdminCall _ ->
                    role == Address.Role.ADMIN;
        };
    }

    /** The group whose shard takes it at a storage node; null where its address names the shard. */
    public static @Nullable GroupId groupOf(Message message) {
        return switch (message) {
            case Message.Replication replication -> replication.group();
            case Message.PartitionCall call -> call.group();
            case Message.HostReplica host -> host.descriptor().group();
            case Message.DropReplica drop -> drop.group();
            case MembershipMessage membership -> membership.group();
            case SnapshotMessage snapshot -> snapshot.group();
            case Message.Scrub scrub -> scrub.message().group();
            case SplitMessage.SplitPartition split -> split.group();
            case SplitMessage.HostChild host -> host.descriptor().group();
            case IndexMessage index -> index.recipient();
            default -> null;
        };
    }
}
