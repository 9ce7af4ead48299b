package dev.stator.model.admin;

/**
 * A call whose record the router sends to auto-admin. It has a tag, and states its feature level.
 *
 * <p>Unless it is a {@link ControlCall}, auto-admin answers with what it stores or measures, and
 * the router builds the call's answer from that.
 */
public sealed interface ForwardedCall
        permits ControlCall,
                ForwardedCall.AboutNodes,
                ForwardedCall.AboutJobs,
                ArchiveCall.DescribeArchive,
                JobCall.RestoreArchivedTable {
    sealed interface AboutNodes extends ForwardedCall
            permits NodeCall.DrainNode,
                    NodeCall.RemoveNode,
                    NodeCall.ReplaceNode,
                    GroupCall.DescribeHeat {}

    sealed interface AboutJobs extends ForwardedCall permits JobCall.ListJobs, JobCall.CancelJob {}
}
