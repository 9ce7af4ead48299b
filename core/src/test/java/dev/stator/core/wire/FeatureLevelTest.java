package dev.stator.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.wire.AdminMessage.AdminCall;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A message that goes to a node below its level ends the connection, and all that is on it. */
class FeatureLevelTest {
    private static final int SEEDS = 20;

    /** The kinds that came with each level, from the second one on. */
    private static final List<String> KINDS =
            List.of(
                    "DescribeStream ListStreams StreamSetting ExpirySetting ReadChanges Expire",
                    "ChangeMembers TellRemoved JoinGroup Removed Left ListNodes DrainNode",
                    "EndShard ShardEnded PushNodes ProgressTold Unfilled LogStart FindKeptChanges"
                            + " AddNode RemoveNode ListGroups ListEvents",
                    "HandedOver SnapshotOffer SnapshotWanted Span AskUsage UsageTold ReplaceNode",
                    "SenderBusy SnapshotRefused PushPieces DescribeShards FindGroup GroupFound"
                            + " CompareRoutes RoutesCompared FindingsTold SplitPartition"
                            + " SplitDecided HostChild ListPartitions Moved",
                    "GroupsEnded PushSplits",
                    "Bundle AskLog LogTold ListEntries EntriesListed",
                    "Overloaded CountReplicas DescribeReplicas NoteEvent NamedStream AdminResponse.Tags ListStreamTags ChangeStreamTags DescribeStreamPolicy ChangeStreamPolicy");

    private static int latestIn(Message message) {
        String text = Described.text(message);
        if (text.contains("timeLeftMillis=")) {
            return FeatureLevel.DEADLINES;
        }
        for (int level = FeatureLevel.HIGHEST; level > FeatureLevel.FIRST; level--) {
            for (String kind : KINDS.get(level - 2).split(" ", -1)) {
                if (text.contains("." + kind + "(")) {
                    return level;
                }
            }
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
                Message message = FeatureLevel.ofRouter(envelope, inForce).message();
                assertThat(FeatureLevel.of(message))
                        .as("%s, seed %d", kind, seed)
                        .isEqualTo(latestIn(message));
            }
        }
    }
}
