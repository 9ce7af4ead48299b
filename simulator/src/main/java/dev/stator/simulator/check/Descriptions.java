package dev.stator.simulator.check;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.ObservedItem;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Describes the product's records as plain text, with the facts that matter in a violation. */
public final class Descriptions {
    private static final int LISTED_MAX = 12;
    private static final int VALUE_LENGTH_MAX = 40;
    private static final double NANOS_PER_SECOND = 1e9;

    private Descriptions() {}

    /** Lists the first few and counts the rest. */
    public static <T> String list(Collection<T> all, Function<T, String> describe) {
        if (all.isEmpty()) {
            return "none";
        }
        String first =
                all.stream().limit(LISTED_MAX).map(describe).collect(Collectors.joining("; "));
        int more = all.size() - LISTED_MAX;
        return more > 0 ? first + "; and " + more + " more" : first;
    }

    /** Returns the name of a record's type, such as {@code Accept}. */
    public static String kindOf(Object record) {
        return record.getClass().getSimpleName();
    }

    /** Returns {@code LEFT_OUT} as "left out". */
    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    public static String of(ApiError error) {
        return "%s (%s)".formatted(kindOf(error), error.message());
    }

    // ---- Items

    static String of(Item item) {
        return of(item.attributes());
    }

    private static String of(Map<String, AttributeValue> attributes) {
        return "{"
                + list(attributes.entrySet(), it -> it.getKey() + ": " + of(it.getValue()))
                + "}";
    }

    /** Long values are truncated. */
    public static String of(AttributeValue value) {
        String text =
                switch (value) {
                    case AttributeValue.S(String string) -> '"' + string + '"';
                    case AttributeValue.N(var number) -> number.toString();
                    case AttributeValue.B(var bytes) -> "0x" + bytes;
                    case AttributeValue.Bool(boolean truth) -> String.valueOf(truth);
                    case AttributeValue.Null() -> "null";
                    case AttributeValue.StringSet(var members) -> members.toString();
                    case AttributeValue.NumberSet(var members) -> members.toString();
                    case AttributeValue.BinarySet(var members) -> members.toString();
                    case AttributeValue.L(var elements) ->
                            "[" + list(elements, Descriptions::of) + "]";
                    case AttributeValue.M(var entries) -> of(entries);
                };
        return text.length() > VALUE_LENGTH_MAX ? text.substring(0, VALUE_LENGTH_MAX) + "…" : text;
    }

    static String of(ObservedItem seen) {
        return seen.image().present()
                ? "the item %s of write %d".formatted(seen.image(), seen.writeId())
                : "no item";
    }

    static String of(ItemOperation operation) {
        String end =
                operation.endedNanos() == ItemOperation.NEVER
                        ? "on"
                        : "to " + seconds(operation.endedNanos());
        return "call %d from %s %s, %s, %s"
                .formatted(
                        operation.number(),
                        seconds(operation.calledNanos()),
                        end,
                        of(operation.call()),
                        of(operation.outcome()));
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.6f s", nanos / NANOS_PER_SECOND);
    }

    static String of(ItemCall call) {
        String what =
                switch (call) {
                    case ItemCall.Read _ -> "a read";
                    case ItemCall.Put put -> "a put of " + put.image();
                    case ItemCall.Update update -> of(update);
                    case ItemCall.Delete _ -> "a delete";
                };
        return switch (call.guard()) {
            case Guard.None _ -> what;
            case Guard.Absent _ -> what + " if the item is absent";
            case Guard.TokenIs(long token) -> what + " if the item has v" + token;
        };
    }

    private static String of(ItemCall.Update update) {
        List<String> changes = new ArrayList<>();
        update.token().ifPresent(token -> changes.add("sets v" + token));
        update.added().ifPresent(added -> changes.add("adds " + added + " to n"));
        return changes.isEmpty() ? "an update" : "an update that " + String.join(" and ", changes);
    }

    private static String of(ItemOutcome outcome) {
        return switch (outcome) {
            case ItemOutcome.Seen(var image) -> "which found the item " + image;
            case ItemOutcome.Written(var before, var after) ->
                    "which was done"
                            + before.map(image -> ", found the item " + image).orElse("")
                            + after.map(image -> ", left the item " + image).orElse("");
            case ItemOutcome.ConditionFailed _ -> "whose condition failed";
            case ItemOutcome.Unknown _ -> "whose outcome is unknown";
        };
    }

    // ---- Replicas and messages

    /** Returns a phrase to follow the name of the replica or its node. */
    static String of(ReplicaStatus replica) {
        List<String> facts = new ArrayList<>();
        if (replica.leads()) {
            facts.add("leads under ballot " + replica.leaderBallot());
            facts.add(replica.serves() ? "serves" : "does not serve");
        } else if (replica.leaderBallot().equals(Ballot.NONE)) {
            facts.add("knows no leader");
        } else {
            facts.add("follows ballot " + replica.leaderBallot());
        }
        if (replica.stopped()) {
            facts.add("has stopped");
        }
        if (replica.damaged()) {
            facts.add("is damaged");
        }
        facts.add(replica.hasItems() ? "has its items" : "lacks its items");
        facts.add("knows the members as of LSN " + replica.configuration().lsn());
        return "%s, and has committed up to LSN %d of a log that ends at %d"
                .formatted(String.join(", ", facts), replica.committedLsn(), replica.lastLsn());
    }

    static String of(Message message) {
        return switch (message) {
            case Message.Replication(var group, var inner) -> of(inner) + " in group " + group;
            case Message.MessageBatch(var messages) ->
                    "a batch of " + list(messages, Descriptions::of);
            case Message.BetweenNodes(var inner) -> "the message " + kindOf(inner);
            case Message.Scrub(var inner) -> "the scrub's message " + kindOf(inner);
            case Message.PartitionCall call ->
                    "the request %s to group %s".formatted(kindOf(call.request()), call.group());
            case Message.PartitionAnswer answer ->
                    "a partition's answer " + kindOf(answer.response());
            case AdminMessage.AdminCall call ->
                    "the request %s to auto-admin".formatted(kindOf(call.request()));
            case AdminMessage.AdminAnswer answer ->
                    "auto-admin's answer " + kindOf(answer.response());
            default -> "the message " + kindOf(message);
        };
    }

    static String of(GroupMessage message) {
        String what = "the message %s of ballot %s".formatted(kindOf(message), message.ballot());
        return switch (message) {
            case GroupMessage.Promise promise ->
                    "%s for a log that ends at LSN %d of ballot %s"
                            .formatted(what, promise.lastLsn(), promise.lastBallot());
            case GroupMessage.Accept accept ->
                    "%s with %d entries after LSN %d"
                            .formatted(what, accept.entries().size(), accept.previousLsn());
            case GroupMessage.Accepted accepted -> what + " up to LSN " + accepted.lsn();
            default -> what;
        };
    }

    // ---- Background work

    public static String of(ScrubFinding finding) {
        return "pass %d of the scrub reports \"%s\"%s, for %d rows from key %s"
                .formatted(
                        finding.pass(),
                        of(finding.kind()),
                        finding.node().map(node -> " on node " + node).orElse(""),
                        finding.rows(),
                        finding.key());
    }

    public static String of(ArchiveStatus status) {
        return "epoch %d of the archive is %s at manifest %d, with %d windows; last error: %s; findings: %s"
                .formatted(
                        status.epoch(),
                        of(status.state()),
                        status.manifest().number(),
                        status.windows().size(),
                        status.lastError().isEmpty() ? "none" : status.lastError(),
                        list(status.findings(), Descriptions::of));
    }

    public static String of(ArchiveStatus.Finding finding) {
        return "%s%s (%s)"
                .formatted(
                        of(finding.kind()),
                        finding.group().map(group -> " in group " + group).orElse(""),
                        finding.detail());
    }

    public static String of(ArchiveStatus.Window window) {
        return "the window of table %s from %d to %d with %d gaps"
                .formatted(
                        window.table(),
                        window.earliestMicros(),
                        window.latestMicros(),
                        window.gaps().size());
    }

    public static String of(MappingProgress progress) {
        return "a mapping at revision %d counts %d records as delivered, %d as given up and %d as trimmed, and %s"
                .formatted(
                        progress.appliedRevision(),
                        progress.delivered(),
                        progress.givenUp(),
                        progress.trimmed(),
                        progress.stopReason()
                                .map(reason -> "has stopped: " + reason)
                                .orElse("has the last result \"" + progress.lastResult() + '"'));
    }
}
