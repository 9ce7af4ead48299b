package dev.stator.protocol.messages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A message that goes to a node below its level ends the connection, and all that is on it. */
@Tag("slow")
class FeatureLevelTest {
    private static final int SEEDS = 20;

    /** The kinds that came with each level, from the second one on. */
    private static final List<String> KINDS =
            List.of(
                    "DescribeStream ListStreams StreamSetting ExpirySetting ReadChanges Expire"
                            + " LogLost Readmission ChangesRead AdminResponse.Stream StreamNames",
                    "ChangeMembers NotifyRemoved JoinGroup Removed Left ListNodes DrainNode"
                            + " AdminResponse.Nodes",
                    "EndStreamShard StreamShardEnded PushNodes ProgressReported StoreEmpty LogStart FindKeptChanges"
                            + " AddNode RemoveNode ListGroups ListEvents KeptChanges NodeAdded"
                            + " AdminResponse.Groups AdminResponse.Events",
                    "LeadershipTransfer SnapshotOffer SnapshotWanted Span AskUsage UsageReported ReplaceNode",
                    "SenderBusy SnapshotRefused PushChunks DescribeStreamShards FindGroup GroupFound"
                            + " CompareRoutes RoutesCompared FindingsReported SplitPartition"
                            + " SplitDecided HostChild ListPartitions Moved"
                            + " AdminResponse.Partitions",
                    "GroupsEnded PushSplits",
                    "MessageBatch AskLog LogEntries ListEntries EntriesListed",
                    "CountReplicas DescribeReplicas RecordEvent ReplicaCounts AdminResponse.Replicas"
                            + " DigestWanted DigestFound NoDigest RepairWanted RepairEnded FindEntries DescribeScrubs AdminResponse.Scrubs"
                            + " OrderSpool SpoolReported DescribeArchive AdminResponse.Archive"
                            + " Change.Load DescribeRecovery ChangeRecovery RestoreTable RestoreArchivedTable RestoreCluster ClusterPlan ListJobs CancelJob AdminResponse.Recovery AdminResponse.Jobs"
                            + " DescribeHistory ListAlarms AdminResponse.History AdminResponse.Alarms"
                            + " StartImportExport ListImportExports AdminResponse.ImportExports"
                            + " PushThrottling PeaksSeen DescribeThrottling ChangeThrottling ThrottlingInForce"
                            + " DescribeHeat AdminResponse.Heat"
                            + " CanaryStatus WithdrawalVote"
                            + " AskTokens GrantTokens"
                            + " OverCap InsightsSetting ListInsights InsightsList DescribeConsumption AdminResponse.Consumed"
                            + " CreateBackup DescribeBackup ListBackups DeleteBackup RestoreBackup AdminResponse.Backups"
                            + " RowsWanted RowsFound DiskFull Overloaded NamedStream AdminResponse.Tags ListStreamTags ChangeStreamTags DescribeStreamPolicy ChangeStreamPolicy",
                    "DescribeDiagnostics AdminResponse.Diagnostics ForwardedRead ForwardedWrite AdminResponse.Answered"
                            + " CredentialsDigest RecordsWanted RecordsFound AskNeed NeedReported DescribeAccess AdminResponse.Access"
                            + " ChangeReplicas ListGroupsOf ListPartitionsOf ListGlobalTables IsGlobal AdminResponse.GlobalTables DisassociationProtection"
                            + " DescribeNodeMetrics DescribeTableMetrics AdminResponse.NodeMetrics AdminResponse.TableMetrics",
                    "ObjectImport StreamWithEnds AuditSettings CheckArchive ArchiveChecked AskArchiveSettings ArchiveSettingsReported"
                            + " Probe ProbeAnswer RelayTo RelayedFrom NotRelayed ClearAccount AccountCleared"
                            + " SpeedReport SpeedAnswer CallTimed ListSlowRequests AdminResponse.SlowRequests"
                            + " NoSpareCapacity PushProvisioned CapacityReported OrderParts PartsReported ListWorkers WorkerListing");

    private static int latestIn(Message message) {
        String text = Described.text(message);
        if (Stream.of(
                        "StoreIntent",
                        "DeleteFor",
                        "RecordObservation",
                        "ChangeAlone",
                        "RemoveLost",
                        "FollowRemoval",
                        "Release",
                        "AcceptRemoval")
                .anyMatch(kind -> text.contains("ReplicaChange." + kind + "("))) {
            return FeatureLevel.FAILBACK;
        }
        if (Stream.of("VectorSearch", "VectorIndex(", "vectorBytes=").anyMatch(text::contains)) {
            return FeatureLevel.VECTOR_INDEXES;
        }
        if (Stream.of("blind=", "WriteBatch(", "BatchAnswered(").anyMatch(text::contains)) {
            return FeatureLevel.BLIND_WRITES;
        }
        if (Stream.of("ofWrites=", "VersionedItem(", "Change.Purge(", "ReadItems(", "ItemsRead(")
                .anyMatch(text::contains)) {
            return FeatureLevel.GLOBAL_TABLES;
        }
        if (Stream.of("waitMillis=", "isStrict=", "withheldBytes=").anyMatch(text::contains)) {
            return FeatureLevel.WAITING_READS;
        }
        if (Stream.of("ArchiveOrders.Detail(", "heldGroups=").anyMatch(text::contains)) {
            return FeatureLevel.HELD_COPIES;
        }
        if (Stream.of("afterTable=", "lastTable=").anyMatch(text::contains)) {
            return FeatureLevel.LARGE_ARCHIVES;
        }
        if (text.contains("Content.LACKS_RECORDS")) {
            return FeatureLevel.STREAM_REPAIRS;
        }
        if (text.contains("timeLeftMillis=")) {
            return FeatureLevel.DEADLINES;
        }
        if (Stream.of("Backup.Lost(", "Backup.LossAccepted(").anyMatch(text::contains)) {
            return FeatureLevel.LOSSES;
        }
        if (Stream.of("Finding.Kind.COPY", "Finding.Kind.STORE_UNFIT").anyMatch(text::contains)) {
            return FeatureLevel.MANIFESTS_2;
        }
        if (message instanceof AdminCall(var _, AdminRequest.StartImportExport start)
                && start.spec().path().hasExtraSlashes()) {
            return FeatureLevel.IMPORTS_AS_SENT;
        }
        if (Stream.of("IndexUnits(").anyMatch(text::contains)) {
            return FeatureLevel.DEADLINES;
        }
        for (int level = FeatureLevel.HIGHEST; level > FeatureLevel.FIRST; level--) {
            for (String kind : KINDS.get(level - 2).split(" ", -1)) {
                if (!kind.isEmpty() && text.contains("." + kind + "(")) {
                    return level;
                }
            }
        }
        if (message instanceof IndexMessage.TableDefined defined && defined.stream().isPresent()) {
            return FeatureLevel.STREAMS;
        }
        return message instanceof AdminCall(var _, AdminRequest.CreateTable create)
                        && create.table().settings().stream() != null
                ? FeatureLevel.STREAMS
                : FeatureLevel.FIRST;
    }

    @Test
    void aMessageNeedsTheLevelThatItsLatestPartCameWith() {
        for (String kind : Described.kinds(Message.class)) {
            for (int seed = 0; seed < SEEDS; seed++) {
                Envelope envelope = new RandomMessages(seed, kind).envelope();
                int inForce = seed % 2 == 0 ? FeatureLevel.DEADLINES - 1 : FeatureLevel.DEADLINES;
                Message message = Compatibility.ofRouter(envelope, inForce).message();
                assertThat(Compatibility.levelOf(message))
                        .as("%s, seed %d", kind, seed)
                        .isEqualTo(latestIn(message));
            }
        }
    }

    @Test
    void aChangeOfATableIsRefusedBelowItsLevel() {
        TableChange expiry = new TableChange.ExpirySetting(true, "at");
        TableChange insights = new TableChange.InsightsSetting("", Optional.empty());

        assertThat(Compatibility.refusalOf(expiry, 1)).contains(FeatureLevel.NO_STREAMS_YET);
        assertThat(Compatibility.refusalOf(expiry, 2)).isEmpty();
        assertThat(Compatibility.refusalOf(insights, 8)).contains(FeatureLevel.NO_INSIGHTS_YET);
        assertThat(Compatibility.refusalOf(insights, 9)).isEmpty();
    }

    @Test
    void aCallIsHeldBackWhereItsAnswerWouldBe() {
        Message call = new AdminCall(1, new AdminRequest.CountReplicas());

        assertThat(Compatibility.isHeldBack(call, 9, 9)).isFalse();
        assertThat(Compatibility.isHeldBack(call, 9, 8)).isTrue();
        assertThat(Compatibility.isHeldBack(call, 8, 9)).isTrue();
        assertThat(Compatibility.isHeldBack(new AdminCall(1, new AdminRequest.ListNodes()), 8, 8))
                .isFalse();
    }

    @Test
    void otherMessagesAreHeldBackOnlyFromOlderReceivers() {
        Message storeEmpty =
                new Message.Replication(GroupId.SYSTEM, new GroupMessage.StoreEmpty(Ballot.NONE));

        assertThat(Compatibility.isHeldBack(storeEmpty, 9, 1)).isTrue();
        assertThat(Compatibility.isHeldBack(storeEmpty, 1, 9)).isFalse();
    }
}
