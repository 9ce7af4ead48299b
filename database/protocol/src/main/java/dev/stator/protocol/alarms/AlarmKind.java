package dev.stator.protocol.alarms;

import dev.stator.generator.Tag;
import java.util.List;
import java.util.Locale;

/** The kinds of alarm. Each is declared here; its entry in the manual is generated from that. */
public enum AlarmKind {
    AVAILABILITY_BURNS_FAST(
            "AvailabilityBurnsFast",
            Severity.CRITICAL,
            0,
            new Help(
                    "Requests to the cluster or to one table fail at a fast burn rate.",
                    "Find the time and the tables with `stator admin availability`. Then run `stator admin health`, and look for [overload](../operate/slow.md).")),
    AVAILABILITY_BURNS_SLOWLY(
            "AvailabilityBurnsSlowly",
            Severity.WARNING,
            0,
            new Help(
                    "Requests to the cluster or to one table fail at a slow burn rate.",
                    "Look for nodes that restart or freeze in `stator admin availability --since 6h`.")),
    CANARY_BURNS_FAST(
            "CanaryBurnsFast",
            Severity.CRITICAL,
            0,
            new Help(
                    "A canary's calls to one endpoint fail at a fast burn rate.",
                    "If `stator admin availability` shows no failures on the server, check the network between the canary and that endpoint.")),
    CANARY_BURNS_SLOWLY(
            "CanaryBurnsSlowly",
            Severity.WARNING,
            0,
            new Help(
                    "A canary's calls to one endpoint fail at a slow burn rate.",
                    "`stator admin availability --measure canary` shows when they failed. Check the network and that node's log for those times.")),
    CANARY_FAILS(
            "CanaryFails",
            Severity.WARNING,
            0,
            new Help(
                    "A zone's canary has failed three probes in a row through one node.",
                    "The alarm names the last error. If the canary has never passed there, open the node's `http` port to the other nodes.")),
    NODE_WITHDRAWN(
            "NodeWithdrawn",
            Severity.WARNING,
            0,
            new Help(
                    "The canaries fail through this node, so it reports that it is not ready, and gives up leading partitions.",
                    "Check the node's host and its log, or restart it.")),
    APPLICATION_BURNS(
            "ApplicationBurns",
            Severity.WARNING,
            0,
            new Help(
                    "An application reports that its requests fail, at a fast or slow burn rate.",
                    "Compare `stator admin availability --measure application` with the server's own figures. If only the application sees failures, check its network and timeouts.")),
    ACCOUNT_BURNS(
            "AccountBurns",
            Severity.WARNING,
            0,
            new Help(
                    "One account's requests fail because of its own load: they are rejected under overload, fail while they queue up, or its clients hang up within 0.5 s.",
                    "Let that account send less, or [add capacity](../operate/slow.md). If all accounts are affected, treat it as [AvailabilityBurnsFast](#availabilityburnsfast).")),
    NO_QUORUM(
            "NoQuorum",
            Severity.CRITICAL,
            0,
            new Help(
                    "The node gets no answer from the control plane, or cannot reach a majority of the replicas of its partitions. This alarm replaces NoLeader and CanaryFails.",
                    "Start the nodes that the alarm names as unreachable, or repair the network. If all are reachable, they are too slow: check their processors, memory and disks. If their disks are lost, [recover the cluster](../protect/lost-cluster.md).",
                    List.of(
                            "no quorum:",
                            "gets no answer from the control plane",
                            "reaches too few replicas of"))),
    NO_LEADER(
            "NoLeader",
            Severity.CRITICAL,
            60,
            new Help(
                    "Partitions on the node have no leader, and accept no writes.",
                    "Run `stator admin health`, and follow the entries of the problems that it lists.")),
    NODE_UNREACHABLE(
            "NodeUnheard",
            Severity.WARNING,
            30,
            new Help(
                    "Another node is down or unreachable. This alarm replaces ReplicasMissing and the canaries' alarms for that node.",
                    "[Start or replace the node](../operate/failures.md#a-node-is-down), and stop no other node meanwhile.",
                    List.of(
                            "node … stops:",
                            "the write-ahead log could not be written or synced"))),
    NODE_SLOW(
            "NodeSlow",
            Severity.WARNING,
            20,
            new Help(
                    "A node's disk, processor or network is much slower than those of the other nodes, so it has given up its leaderships. Every node raises this alarm.",
                    "The alarm names the node and the cause. [Repair or replace it](../operate/slow.md#repair-a-slow-node).",
                    List.of("gives up its leaderships, since"))),
    NODE_CLOCK_WRONG(
            "NodeClockWrong",
            Severity.WARNING,
            10,
            new Help(
                    "The node's clock is more than 0.5 s off those of most other nodes. It uses their time, and leads no partitions.",
                    "[Correct its clock](../operate/failures.md#a-clock-is-wrong) before you stop another node.",
                    List.of("the wall clock of this node is … ms off"))),
    NODE_HAD_OUTAGE(
            "NodeWasSilent",
            Severity.WARNING,
            0,
            new Help(
                    "Within the last 5 minutes, the node has returned from a crash, or from a freeze of 5 s or more. `stator start` does not raise this alarm.",
                    "Read the logs of the node and of its machine. Look for a kill for lack of memory, swapping, or a paused virtual machine.")),
    REPLICAS_MISSING(
            "ReplicasMissing",
            Severity.WARNING,
            60,
            new Help(
                    "Partitions have fewer than three complete replicas.",
                    "Stop no node. Run `stator admin health`, and follow the entries of the problems that it lists. While replicas are being copied, `stator_snapshot_received_bytes_total` rises.",
                    List.of("is out of service"))),
    REPLICAS_DAMAGED(
            "ReplicasDamaged",
            Severity.CRITICAL,
            0,
            new Help(
                    "Replicas on the node are damaged, or have stopped after an error.",
                    "The node [repairs damaged data](../operate/failures.md#data-on-a-node-is-damaged) from the other replicas. Stop no node meanwhile, read its log, and check its disk. If `stator_replicas_stopped` stays above 0, keep the log and [replace the node](../operate/nodes.md).",
                    List.of(
                            "has a damaged file",
                            "refuses damaged keys",
                            "is not salvaged yet",
                            "is damaged and starts empty",
                            "the replica of partition … has stopped after an error",
                            "could not be applied"))),
    SCRUB_FINDING(
            "ScrubFinding",
            Severity.CRITICAL,
            0,
            new Help(
                    "The scrub has found a difference between copies that it did not repair, or a file has failed its checksum.",
"""
Run `stator admin scrub`, and act on the kind of finding. Then run `stator admin scrub --now` to close it.

| kind | meaning | what to do |
|---|---|---|
| `unhealed` | A replica differs from two other copies, and could not be repaired. | Read that node's log. Free space in its directory `evidence`. |
| `undecided` | The copies of an item differ, and no value has a majority. | Start a node that is down, or write the item again. |
| `contradicted` | One replica and the archive differ from the other two replicas. | Restore the table under another name, compare, and write the right item again. |
| `unconfirmed` | A replica differs from two others, and the archive could not be read. | Make the archive reachable. |
| `archive` | The archive differs from all replicas. Stator takes a new full copy of the partition. | Treat restores to earlier times as doubtful. |
| `state` | The replicas' metadata differs; their items do not. | [Replace that node's disk](../operate/failures.md#replace-a-lost-disk). |
| `index` | A global index differs from its table. | Delete the index, and create it again. |\
""")),
    SCRUB_REPAIRED(
            "ScrubHealed",
            Severity.WARNING,
            0,
            new Help(
                    "Within the last seven days, the scrub has repaired a replica that was `unreadable`, or `wrong` compared with two other copies.",
                    "Check that node's disk and memory. The replaced items are saved in `evidence/` in its data directory. Read them: two replicas with the same error can outvote a correct one. In that case, write the saved item again.")),
    SCRUB_OVERDUE(
            "ScrubOverdue",
            Severity.WARNING,
            0,
            new Help(
                    "The scrub has not verified some partitions for twice the `scrubPeriod`.",
                    "Run `stator admin scrub --now`. If passes take too long, raise `scrubRate`.")),
    ARCHIVE_BEHIND(
            "ArchiveBehind",
            Severity.WARNING,
            0,
            new Help(
                    "The latest restorable time, or a change that waits for its upload, is more than 5 minutes old.",
                    "Check the [archive's object store](../protect/archive.md): its address, credentials and free space.")),
    ARCHIVE_FAILS(
            "ArchiveFails",
            Severity.WARNING,
            60,
            new Help(
                    "The node cannot upload changes to the archive, or cannot maintain it.",
                    "`stator admin health` and the node's log name the error. Check the [archive's object store](../protect/archive.md): its address, credentials and free space.",
                    List.of("the archiver fails"))),
    ARCHIVE_FINDING(
            "ArchiveFinding",
            Severity.CRITICAL,
            0,
            new Help(
                    "Stator has found an unresolved problem in the archive, such as a missing or altered object.",
"""
`stator admin archive` names the kind of finding. Most leave a gap in a recovery window. Stator then takes a new full copy of the partition, which ends the gap and closes the finding.

| kind | meaning | what to do |
|---|---|---|
| `HOLE` | No replica uploaded some changes. | Repair the object store sooner, or raise `archiveSpool`. |
| `OBJECT_MISSING`, `OBJECT_ALTERED` | The object store has lost or changed an object. | [Put it back](../protect/damaged-backup.md). Check who else writes to the store. |
| `COPIES_DIFFER`, `CONTRADICTED` | The replicas' uploads differ from each other, or the archive from the replicas. | Run `stator admin scrub --now`, and check the hardware. |
| `LATE_WRITE` | A clock was wrong. | [Correct the clocks](../operate/failures.md#a-clock-is-wrong). |
| `STORE_UNFIT` | The object store lacks a feature that Stator needs. | Upgrade or replace the store. |
| `COPY` | A copy of the cluster writes to the same archive. | [Give the copy another archive](../protect/archive.md). |
| `TOO_LARGE` | A table or the backups exceed `archiveSize`. | Raise `archiveSize`, or set `archive`. |\
""")),
    ARCHIVE_CLOCK_GAP(
            "ArchiveClockGap",
            Severity.CRITICAL,
            120,
            new Help(
                    "A recovery window has ended at a wrong clock, and does not resume.",
                    "[Correct the clocks](../operate/failures.md#a-clock-is-wrong). If they were ahead, then run `stator admin confirm-clock`.")),
    BACKUPS_LOST(
            "BackupsLost",
            Severity.CRITICAL,
            0,
            new Help(
                    "Backups, or parts of a recovery window, cannot be restored. Every node raises this alarm.",
                    "[Get them back, or accept the loss](../protect/damaged-backup.md) with `stator admin accept-loss`.")),
    DELETION_WAITS(
            "DeletionWaits",
            Severity.WARNING,
            0,
            new Help(
                    "A table with point-in-time recovery has been DELETING for 30 s, because the archive has no point in time of it for its system backup. The table keeps its items. Every node raises this alarm.",
                    "The alarm names the first such table, and the cause. Remove the cause, or [give the backup up](../protect/backups.md#a-table-stays-deleting) with `stator admin accept-loss`.")),
    TRIGGER_BEHIND(
            "TriggerBehind",
            Severity.WARNING,
            0,
            new Help(
                    "An enabled event source mapping has an undelivered record that is over 5 minutes old, plus its batching window.",
                    "The mapping's LastProcessingResult, also in the console, shows the cause. Repair the function, list it in `functions`, or raise its `concurrency`. Act before the stream trims the records.",
                    List.of("a trigger's call of the … failed:"))),
    TRIGGER_RECORDS_DISCARDED(
            "TriggerRecordsDiscarded",
            Severity.WARNING,
            0,
            new Help(
                    "An event source mapping without a failure destination has given up records, for their age or after their last retry. The alarm ends an hour after the last one.",
                    "The function will not get them again. The log names their sequence numbers, so read them from the stream within its 24 hours. Repair the function, and give the mapping a failure destination.",
                    List.of("gave up"))),
    TRIGGER_RECORDS_TRIMMED(
            "TriggerRecordsTrimmed",
            Severity.CRITICAL,
            0,
            new Help(
                    "Within the last 24 hours, a stream has trimmed records that an event source mapping had not delivered.",
                    "The function will never get them, so rebuild its results from the table. An update of the mapping ends the alarm, unless it pauses or resumes the mapping.")),
    CONSUMER_FAILED(
            "ConsumerFailed",
            Severity.CRITICAL,
            0,
            new Help(
                    "The part of a node that runs triggers, or replicates global tables, has met an internal error. If it has stopped, other nodes continue its work from the saved positions.",
                    "Report the error with the node's log, and restart the node, which ends the alarm. If all nodes have it, restart them before the streams trim their records.",
                    List.of("a task of the … failed"))),
    REGION_UNREACHABLE(
            "RegionUnreachable",
            Severity.WARNING,
            30,
            new Help(
                    "Another region does not answer, or refuses this one. Both regions keep serving, and the writes to global tables wait. It replaces RegionStale for that region.",
                    "The alarm names the cause, and the log the endpoint. Repair that region or the network, or correct `peers`. The regions then catch up by themselves.",
                    List.of("a call of the region … failed at"))),
    REGION_CLOCKS_DIFFER(
            "RegionClocksDiffer",
            Severity.WARNING,
            10,
            new Help(
                    "The clock of another region differs from this node's by more than 1 s. The clocks decide between conflicting writes to a global table, so an earlier write can win over a later one.",
                    "Check the time synchronization on the nodes of both regions, and correct the wrong clock. Until then, write each item in one region only. Afterwards, check the items that several regions wrote meanwhile.")),
    REPLICATION_PAUSED(
            "ReplicationPaused",
            Severity.WARNING,
            60,
            new Help(
                    "An operator has paused the link to another region.",
                    "Run `stator admin resume-replication`.")),
    REPLICATION_BEHIND(
            "ReplicationBehind",
            Severity.WARNING,
            60,
            new Help(
                    "A global table's writes take over a minute to reach another region.",
                    "Check the link's bandwidth, and look for [overload](../operate/slow.md) in both regions.")),
    REPLICATION_STOPPED(
            "ReplicationStopped",
            Severity.CRITICAL,
            60,
            new Help(
                    "A global table's writes do not reach a region, and its link is neither paused nor down.",
                    "`stator admin replication` shows the state and the last error. FAILING: fix the cause that the error names. MISSING: that region has lost its replica. REFUSED: one of the regions was restored from old copies. In both cases, delete that replica or remove the whole region, and then [bring it back](../operate/failover.md#come-back). NOT_RUNNING: give every router the key `peers`.")),
    REGION_STALE(
            "RegionStale",
            Severity.WARNING,
            10,
            new Help(
                    "This region may lack the writes that another region has taken in the last minute or more. With many global tables, the bound is [higher](../operate/regions.md#watch-and-verify).",
                    "Run `stator admin replication` in that region, and repair its link to this one. Send clients that need recent items there.")),
    REPLICATION_ENDED(
            "ReplicationEnded",
            Severity.CRITICAL,
            0,
            new Help(
                    "A global table has become regional because another region ran `remove-region`, or it has lost its other regions while it was being filled. Its writes reach no other region. Every router raises this alarm.",
                    "Keep clients away, and [bring the region back](../operate/failover.md#come-back), which deletes the table. To keep it as a regional table, run `stator admin accept-removal`.")),
    REGION_DUPLICATED(
            "RegionDuplicated",
            Severity.CRITICAL,
            0,
            new Help(
                    "Two clusters claim to be one region, for example a staging copy that has kept its `peers`. The one that does not answer at the other region's `endpoints` is refused. Both that one and the refusing region raise this alarm.",
                    "Stop the copy, or take `peers` out of its configuration. If the refused cluster is the real one, correct `endpoints` in the other regions.")),
    REGIONS_DIFFERED(
            "RegionsDiffered",
            Severity.WARNING,
            0,
            new Help(
                    "A verification has lately found items of a global table that differed between two regions, and has repaired them.",
                    "`stator admin replication` lists the items. Run `stator admin scrub --now` in both regions, and check their hardware.")),
    VERIFICATION_OVERDUE(
            "VerificationOverdue",
            Severity.WARNING,
            0,
            new Help(
                    "The daily verification of a global table's regions is late, so its tombstones are not purged.",
                    "Run `stator admin replication` in each region of the table. A verification needs all of them.")),
    CAPACITY_OVERPROVISIONED(
            "CapacityOverprovisioned",
            Severity.WARNING,
            30,
            new Help(
                    "Throttling is on, and tables have provisioned more capacity on the node than it can serve. Requests may be slow or refused although their tables stay within their capacity.",
                    "Stator moves leaderships and replicas to nodes that have capacity left. If the alarm stays, [add nodes](../operate/nodes.md) or lower the tables' capacity. If the node can serve more, [raise `nodeCapacity`](../use/capacity.md#what-the-nodes-can-serve).")),
    DISK_LOW(
            "DiskLow",
            Severity.WARNING,
            60,
            new Help(
                    "Less than 20 % of the node's disk is free.",
                    "Enlarge the disk, or [add nodes](../operate/nodes.md).")),
    DISK_FULL(
            "DiskFull",
            Severity.CRITICAL,
            0,
            new Help(
                    "The node rejects writes because its disk is full, or less than 5 % of the disk is free.",
                    "[Free disk space](../operate/failures.md#a-disk-is-full) now.",
                    List.of(
                            "writes are refused until there is room",
                            "waits for room on the disk",
                            "is read-only until there is room",
                            "cannot record the sender's new run"))),
    CERTIFICATE_EXPIRES(
            "CertificateExpires",
            Severity.WARNING,
            0,
            new Help(
                    "A certificate expires within 30 days.",
                    "[Renew the certificate](../operate/security.md). The alarm says whether it is the one for clients or the one between nodes.")),
    CERTIFICATE_EXPIRES_SOON(
            "CertificateExpiresSoon",
            Severity.CRITICAL,
            0,
            new Help(
                    "A certificate expires within 7 days.",
                    "[Renew the certificate](../operate/security.md). The alarm says whether it is the one for clients or the one between nodes.")),
    FUNCTIONS_INVALID(
            "FunctionsInvalid",
            Severity.CRITICAL,
            10,
            new Help(
                    "The functions file, or the `authority` of a function or queue, is invalid or unreadable. The node keeps the functions and queues that it read before, and could not start again.",
                    "Correct the file. The node's log says what is wrong.")),
    CREDENTIALS_INVALID(
            "CredentialsInvalid",
            Severity.CRITICAL,
            10,
            new Help(
                    "The credentials file, or a file that it names, is invalid or unreadable. The node keeps the keys and policies that it read before, and could not start again.",
                    "Correct the file. The node's log says what is wrong.")),
    POLICY_WIDENS_RIGHTS(
            "PolicyWidensRights",
            Severity.CRITICAL,
            0,
            new Help(
                    "A statement of a policy [has a mistake](../operate/policies.md#check-before-you-apply), and more is allowed than was meant. It may have a misspelt name, or deny a user who does not exist.",
                    "Correct the statement that the alarm names. The [audit log](../operate/audit.md) may show who has used the rights.")),
    POLICY_HAS_MISTAKE(
            "PolicyHasMistake",
            Severity.WARNING,
            0,
            new Help(
                    "A statement of a policy [has a mistake](../operate/policies.md#check-before-you-apply). Rights are not wider for it, but requests may be denied that were meant to pass.",
                    "Correct the statement that the alarm names.")),
    POLICIES_NOT_ENFORCED(
            "PoliciesNotEnforced",
            Severity.WARNING,
            0,
            new Help(
                    "`policyMode` is `log` for some or all keys, so their requests are served although policies deny them.",
                    "Remove the setting when you have [tried the policies](../operate/policies.md#try-policies-before-you-enforce-them).")),
    SECRET_LOOKS_LIKE_VARIABLE(
            "SecretLooksLikeVariable",
            Severity.WARNING,
            0,
            new Help(
                    "The secret of an access key has the form `$NAME`, and no such variable is set. That very text is the secret, so it may be easy to guess.",
                    "If you meant a variable, set it and write `${NAME}`. Otherwise [rotate the key](../operate/security.md#require-access-keys).")),
    CREDENTIALS_DIFFER(
            "CredentialsDiffer",
            Severity.WARNING,
            120,
            new Help(
                    "Routers have different keys or policies in force, so the same request may be allowed by one and denied by another.",
                    "Give every router the same credentials, policy files and environment variables.")),
    ISSUER_KEYS_NOT_FETCHED(
            "IssuerKeysNotFetched",
            Severity.WARNING,
            60,
            new Help(
                    "The node cannot fetch the keys of an issuer of web tokens from its `keysUrl`. It keeps the keys that it fetched last, so it refuses tokens of a newer key, and accepts those of a withdrawn one.",
                    "The alarm names the cause. Repair the issuer or the network, or correct `keysUrl`, `authority` or `proxy`. The node retries every 10 s. Meanwhile, `keysFile` can take the URL's place.",
                    List.of("the keys of the issuer … cannot be fetched from"))),
    ROUTER_WITHOUT_KEYS(
            "RouterWithoutKeys",
            Severity.CRITICAL,
            0,
            new Help(
                    "A router accepts any access key, while another requires keys. Whoever reaches it can read and change all tables, and make operators' calls.",
                    "Stop the router that the alarm names, and start it with the others' `credentialsFile`. While you [turn keys on](../operate/security.md#require-access-keys), the alarm fires until the last router has restarted.")),
    AUDIT_SETTINGS_DIFFER(
            "AuditSettingsDiffer",
            Severity.WARNING,
            120,
            new Help(
                    "Routers differ in `auditLog`, `auditTables` or `auditLogSize`, so whether a call's record exists depends on the router that received it.",
                    "Give every router the same settings, and restart those that you have changed.")),
    HISTORY_NOT_WRITTEN(
            "HistoryNotWritten",
            Severity.WARNING,
            0,
            new Help(
                    "The node cannot write its history of availability to disk, and keeps the newest part in memory.",
                    "Remove the cause that the alarm names. If the directory could not be opened, restart the node.",
                    List.of("the history of availability is only in memory"))),
    UPGRADE_UNFINISHED(
            "UpgradeUnfinished",
            Severity.WARNING,
            86_400,
            new Help(
                    "For a day, the cluster has had a lower feature level than the node's build knows. The features of the new level are not in use.",
                    "[Finish the upgrade, or go back](../operate/upgrade.md).")),
    AUDIT_LOG_FAILS(
            "AuditLogFails",
            Severity.WARNING,
            0,
            new Help(
                    "The node cannot write a part of its audit log, or has dropped records of it within the last 5 minutes.",
                    "Remove the cause that the alarm names; the queued records are then written. If the log has fallen behind, look in that part for the client that floods it.")),
    WEBHOOK_FAILS(
            "WebhookFails",
            Severity.WARNING,
            0,
            new Help(
                    "A URL in `alarmWebhooks` is unreachable, or rejects the alarms.",
                    "Check the URL and the receiver's log. The receiver must answer within 10 s, with at most 1 MiB. The node retries every 5 s."));

    public enum Severity {
        /** Clients fail, or data is at risk: an operator has to act now. */
        @Tag(1)
        CRITICAL,
        @Tag(0)
        WARNING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The entry in the manual, in Markdown. Links start at {@code docs/reference}.
     *
     * @param logMessages parts of what a node logs of the same fault, with an ellipsis for what
     *     varies
     */
    public record Help(String meaning, String action, List<String> logMessages) {
        Help(String meaning, String action) {
            this(meaning, action, List.of());
        }
    }

    private final String title;
    private final Severity severity;
    private final int holdSeconds;

    @SuppressWarnings("ImmutableEnumChecker") // Its list comes from List.of, and so is immutable.
    private final Help help;

    AlarmKind(String title, Severity severity, int holdSeconds, Help help) {
        this.title = title;
        this.severity = severity;
        this.holdSeconds = holdSeconds;
        this.help = help;
    }

    public String title() {
        return title;
    }

    public Severity severity() {
        return severity;
    }

    /** Returns the waiting time, for most of which a cause has to be present to raise the alarm. */
    public int holdSeconds() {
        return holdSeconds;
    }

    public Help help() {
        return help;
    }

    /** Returns the place in the manual that says what to do about the alarm of a title. */
    public static String pageOf(String title) {
        return "docs/reference/alarms.md#" + title.toLowerCase(Locale.ROOT);
    }
}
