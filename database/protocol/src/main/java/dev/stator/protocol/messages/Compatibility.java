package dev.stator.protocol.messages;

import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ForwardedCall;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.tables.TableChange;
import java.util.List;
import java.util.Optional;

/** Decides what may be sent to a node of an older version, and what is answered in its place. */
public final class Compatibility {
    /** The answer in the place of a node that cannot be asked for its replicas. */
    public static final AdminResponse NO_HEALTH_YET =
            new AdminResponse.Failed(
                    new ApiError.Validation("The node does not tell of its replicas"));

    /** A router that gets this answer asks for the whole stream; no client sees it. */
    public static final AdminResponse WHOLE_STREAMS_ONLY =
            new AdminResponse.Failed(
                    new ApiError.Validation("The control plane describes whole streams only"));

    private Compatibility() {}

    /** Returns the level that a node must know to read the message. */
    public static int levelOf(Message message) {
        return DerivedLevels.ofMessage(message);
    }

    /**
     * Returns whether the transport must keep a message from another node. A call needs the level
     * at both ends, since its answer has to pass as well.
     */
    public static boolean isHeldBack(Message message, int senderOffers, int receiverOffers) {
        int common = Math.min(senderOffers, receiverOffers);
        if (common >= FeatureLevel.HIGHEST) {
            return false;
        }
        boolean isCall = message instanceof AdminCall || message instanceof PartitionCall;
        return levelOf(message) > (isCall ? common : receiverOffers);
    }

    /** Returns a router's message as it may be sent while the given level is in force. */
    public static Envelope ofRouter(Envelope envelope, int inForce) {
        if (inForce < FeatureLevel.IMPORTS_AS_SENT
                && envelope.message()
                        instanceof AdminCall(var id, AdminRequest.StartImportExport it)) {
            var older =
                    new AdminRequest.StartImportExport(
                            it.table(), it.region(), it.clientToken(), it.spec().withoutTableKey());
            return new Envelope(envelope.from(), envelope.to(), new AdminCall(id, older));
        }
        return inForce < FeatureLevel.DEADLINES && envelope.message() instanceof PartitionCall call
                ? new Envelope(envelope.from(), envelope.to(), call.with(Tenant.NONE))
                : envelope;
    }

    public static boolean isAboutStreams(TableChange change) {
        return change instanceof TableChange.StreamSetting
                || change instanceof TableChange.ExpirySetting;
    }

    /** Returns the answer that is given on behalf of a node that is too old to know the request. */
    public static AdminResponse answerOfOlder(AdminRequest request) {
        return switch (request) {
            case AdminRequest.ListStreams _ -> new AdminResponse.StreamNames(List.of(), false);
            case AdminRequest.DescribeStreamShards _ -> WHOLE_STREAMS_ONLY;
            case AdminRequest.ListGlobalTables _ ->
                    new AdminResponse.GlobalTables(List.of(), false);
            case AdminRequest.ListInsights _ -> new AdminResponse.InsightsList(List.of(), false);
            case AdminRequest.DescribeConsumption _ ->
                    new AdminResponse.Failed(FeatureLevel.NO_INSIGHTS_YET);
            case AdminRequest.UpdateTable update ->
                    new AdminResponse.Failed(notYet(update.change()));
            case AdminRequest.DescribeStream _ ->
                    new AdminResponse.Failed(
                            new ApiError.ResourceNotFound(
                                    Messages.RESOURCE_NOT_FOUND + ": Stream not found"));
            case AdminRequest.AboutStreamResource _ ->
                    new AdminResponse.Failed(FeatureLevel.NO_STREAM_RESOURCES_YET);
            case AdminRequest.ToEachNode _, AdminRequest.RecordEvent _ -> NO_HEALTH_YET;
            case AdminRequest.Forwarded forwarded -> answerOfOlder(forwarded.call());
            case AdminRequest.ListBackups _,
                    AdminRequest.DescribeBackup _,
                    AdminRequest.DeleteBackup _ ->
                    AdminResponse.Backups.of(Optional.empty());
            case AdminRequest.AboutRecovery _,
                    AdminRequest.AboutBackups _,
                    AdminRequest.RestoreCluster _ ->
                    new AdminResponse.Failed(FeatureLevel.NO_RESTORES_YET);
            case AdminRequest.AboutThrottling _ ->
                    new AdminResponse.Failed(FeatureLevel.NO_THROTTLING_YET);
            case AdminRequest.StartImportExport start
                    when !start.table().schema().vectorIndexes().isEmpty() ->
                    new AdminResponse.Failed(FeatureLevel.notYet(FeatureLevel.VECTOR_INDEXES));
            case AdminRequest.AboutImportExports _ ->
                    new AdminResponse.Failed(FeatureLevel.NO_IMPORT_EXPORT_YET);
            case AdminRequest.ListPartitions _ ->
                    new AdminResponse.Failed(FeatureLevel.NO_SPLITS_YET);
            case AdminRequest.AboutNodes _ ->
                    new AdminResponse.Failed(FeatureLevel.NO_CHANGE_OF_NODES_YET);
            default ->
                    new AdminResponse.Failed(
                            FeatureLevel.notYet(DerivedLevels.ofAdminRequest(request)));
        };
    }

    public static AdminResponse answerOfOlder(ForwardedCall call) {
        return switch (call) {
            case ControlCall.ListLosses list ->
                    AdminResponse.Answered.to(list, ControlCall.LossListing.NONE);
            case ControlCall.ListRemarks list ->
                    AdminResponse.Answered.to(list, new ControlCall.Remarks(List.of()));
            case ControlCall.ListWorkers list ->
                    AdminResponse.Answered.to(list, ControlCall.WorkerListing.NONE);
            default -> new AdminResponse.Failed(notYet(call));
        };
    }

    /** Returns the error for a change that needs a higher level than the one in force. */
    public static Optional<ApiError> refusalOf(TableChange change, int inForce) {
        return DerivedLevels.ofTableChange(change) <= inForce
                ? Optional.empty()
                : Optional.of(notYet(change));
    }

    private static ApiError notYet(ForwardedCall call) {
        return switch (call) {
            case ArchiveCall.DescribeArchive _ -> FeatureLevel.NO_ARCHIVE_YET;
            case JobCall.RestoreArchivedTable _, ForwardedCall.AboutJobs _ ->
                    FeatureLevel.NO_RESTORES_YET;
            case GroupCall.DescribeHeat _ -> FeatureLevel.NO_HEAT_MAP_YET;
            case NodeCall.ReplaceNode _ -> FeatureLevel.NO_REPLACEMENT_YET;
            case ControlCall.ListEvents _, ForwardedCall.AboutNodes _ ->
                    FeatureLevel.NO_CHANGE_OF_NODES_YET;
            case ControlCall<?> _ -> FeatureLevel.notYet(DerivedLevels.ofForwardedCall(call));
        };
    }

    private static ApiError notYet(TableChange change) {
        return change instanceof TableChange.InsightsSetting
                ? FeatureLevel.NO_INSIGHTS_YET
                : FeatureLevel.notYet(DerivedLevels.ofTableChange(change));
    }
}
