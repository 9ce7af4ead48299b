package dev.stator.tools.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.tools.transfer.RefusedException;
import dev.stator.tools.transfer.RetryingClient;
import dev.stator.tools.transfer.TransferException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tag that a cut-over gives its target, so that commands on any machine spare that table.
 *
 * <p>A cut-over may not change its source, so the source's tag of an earlier cut-over stays. The
 * cut-overs of a move are therefore numbered, and the table with the highest number is the live
 * one.
 *
 * <p>While a cut-over runs, the value has a suffix of its own. That stops all other writers of the
 * target, and does not yet allow any to write to the source.
 *
 * @param move a random name that the cut-overs of one table share
 */
record CutoverTag(String move, long number) {
    static final String KEY = "stator:cutover";

    private static final String BEGUN = ":begun:";

    private static final Pattern VALUE = Pattern.compile("([0-9a-f-]+):([0-9]{1,18})");
    private static final long POLL_MILLIS = 250;
    private static final int POLLS_MAX = 240;

    /** For so many polls, a tag that was set just before a kill may still appear. */
    private static final int LATE_POLLS = 20;

    /** Returns the value of a table's tag; empty if it has none. */
    static Optional<String> valueOf(RemoteTable table)
            throws InterruptedException, TransferException {
        return Optional.ofNullable(table.tags().get(KEY));
    }

    private static Optional<CutoverTag> parse(String value) {
        Matcher parts = VALUE.matcher(value);
        return parts.matches()
                ? Optional.of(new CutoverTag(parts.group(1), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    /**
     * Returns whether the source has had a later cut-over than the one that has left this value.
     */
    static boolean isSuperseded(String value, RemoteTable source)
            throws InterruptedException, TransferException {
        Optional<CutoverTag> earlier = parse(value);
        Optional<CutoverTag> later = valueOf(source).flatMap(CutoverTag::parse);
        return earlier.isPresent()
                && later.isPresent()
                && later.get().move.equals(earlier.get().move)
                && later.get().number > earlier.get().number;
    }

    /** Returns the value with which a cut-over from this table begins. */
    static String begunAfter(RemoteTable source) throws InterruptedException, TransferException {
        CutoverTag last =
                valueOf(source)
                        .map(CutoverTag::withoutSuffix) // Its completion may not show yet.
                        .flatMap(CutoverTag::parse)
                        .orElseGet(() -> new CutoverTag(UUID.randomUUID().toString(), 0));
        return last.move + ":" + (last.number + 1) + BEGUN + UUID.randomUUID();
    }

    static boolean isBegun(String value) {
        return value.contains(BEGUN);
    }

    private static String withoutSuffix(String value) {
        return isBegun(value) ? value.substring(0, value.indexOf(BEGUN)) : value;
    }

    /** Gives the tag of a cut-over that has succeeded its lasting value. */
    static void complete(RemoteTable table, String begun)
            throws InterruptedException, TransferException {
        replace(table, Optional.of(begun), Optional.of(withoutSuffix(begun)));
    }

    /** Returns the table that has a value. It waits a little, as the tag may just have been set. */
    static Optional<RemoteTable> holderOf(String value, List<RemoteTable> tables)
            throws InterruptedException, TransferException {
        for (int i = 0; i < LATE_POLLS; i++) {
            for (RemoteTable table : tables) {
                if (valueOf(table).equals(Optional.of(value))) {
                    return Optional.of(table);
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return Optional.empty();
    }

    /**
     * Sets or removes the tag, and waits until that can be read, since tags are eventually
     * consistent. It throws if an attempt would overwrite a third value.
     *
     * @return false if the server does not know of tags
     */
    static boolean replace(RemoteTable table, Optional<String> old, Optional<String> wanted)
            throws InterruptedException, TransferException {
        String operation = wanted.isPresent() ? "TagResource" : "UntagResource";
        Json request =
                wanted.map(value ->
                                new Json.Arr(List.of(Json.object("Key", KEY).with("Value", value))))
                        .map(tags -> table.resource().with("Tags", tags))
                        .orElse(
                                table.resource()
                                        .with(
                                                "TagKeys",
                                                new Json.Arr(List.of(new Json.Text(KEY)))));
        String ineffective = operation + " of " + table + " has had no effect in a minute";
        long deadlineNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLLS_MAX * POLL_MILLIS);
        RetryingClient.Permission isUnchanged =
                () -> {
                    // The client's own timeout would begin again with each reading of the tag.
                    if (System.nanoTime() - deadlineNanos > 0) {
                        throw new TransferException(ineffective);
                    }
                    Optional<String> value = valueOf(table);
                    if (value.isPresent() && !value.equals(old) && !value.equals(wanted)) {
                        throw new TransferException("another cut-over has tagged " + table);
                    }
                };
        boolean isSent = false;
        try (RetryingClient client = table.server().client(isUnchanged)) {
            for (int i = 0; i < POLLS_MAX; i++) {
                try {
                    if (!isSent) {
                        client.call(operation, request.serialize().getBytes(UTF_8));
                        isSent = true;
                    }
                    if (valueOf(table).equals(wanted)) {
                        return true;
                    }
                } catch (RefusedException e) {
                    if (e.errorType().equals(RemoteTable.UNKNOWN_OPERATION)) {
                        return false;
                    }
                    if (!e.errorType().equals("ResourceInUseException")) {
                        throw table.failure(operation, e);
                    }
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
        throw new TransferException(ineffective);
    }
}
