package dev.stator.router.operations.streams;

import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.XxHash64;
import dev.stator.protocol.streams.StreamShardName;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The sequence numbers of one shard. They have two forms:
 *
 * <pre>
 * plain   1, the LSN in 20 digits
 * named   2, the LSN in 19 digits, a checksum of shard and LSN in 10 digits
 * </pre>
 *
 * Both sort by LSN, as texts and as numbers, and named ones above plain ones. The checksum makes a
 * number invalid in every other shard.
 *
 * <p>Numbers are named from the time on at which feature level 9 came into force. A record from
 * before that time keeps its plain number, since consumers may have stored it. A reader that has
 * had a named number gets no plain one again, so that its numbers rise even where the clocks of
 * leaders disagree.
 *
 * @param namedSinceMillis records from this time on have named numbers; {@link #ALWAYS} or {@link
 *     #NEVER}
 */
record SequenceNumbers(StreamShardName shard, long namedSinceMillis) {
    static final long ALWAYS = 0;
    static final long NEVER = Long.MAX_VALUE;

    private static final int PLAIN_DIGITS = 21;
    private static final int NAMED_DIGITS = 30;
    private static final int CHECKSUM_DIGITS = 10;
    private static final long CHECKSUM_BOUND = 10_000_000_000L;

    /** A shard that was opened after the switch to named numbers has only those. */
    SequenceNumbers {
        if (shard.openedAtMillis() >= namedSinceMillis) {
            namedSinceMillis = ALWAYS;
        }
    }

    /** Returns the numbers of a shard whose opening is not known, which are plain. */
    static SequenceNumbers plainOf(long groupId) {
        return new SequenceNumbers(new StreamShardName(0, groupId), NEVER);
    }

    /** Returns the numbering that applies from a record with this timestamp onwards. */
    SequenceNumbers fromRecordAt(long timestampMicros) {
        return TimeUnit.MICROSECONDS.toMillis(timestampMicros) >= namedSinceMillis
                ? allNamed()
                : this;
    }

    /** Returns the numbering for a reader that resumes from this valid sequence number. */
    SequenceNumbers from(String number) {
        return number.length() == NAMED_DIGITS ? allNamed() : this;
    }

    private SequenceNumbers allNamed() {
        return new SequenceNumbers(shard, ALWAYS);
    }

    /** Returns the lowest number that an LSN may have. */
    String of(long lsn) {
        return namedSinceMillis == ALWAYS ? named(lsn) : plain(lsn);
    }

    /** Returns the highest number that an LSN may have. */
    String highestOf(long lsn) {
        return namedSinceMillis == NEVER ? plain(lsn) : named(lsn);
    }

    private static String plain(long lsn) {
        return String.format(Locale.ROOT, "1%020d", lsn);
    }

    private String named(long lsn) {
        BinaryWriter position = new BinaryWriter();
        position.writeFixed64(shard.openedAtMillis());
        position.writeFixed64(shard.groupId());
        position.writeFixed64(lsn);
        long hash = XxHash64.hash(position.unsafeArray(), 0, position.size());
        return String.format(
                Locale.ROOT, "2%019d%010d", lsn, Long.remainderUnsigned(hash, CHECKSUM_BOUND));
    }

    /** Returns the index at which the LSN's digits end in a number of either form. */
    static int endOfLsn(String number) {
        return number.length() == PLAIN_DIGITS ? PLAIN_DIGITS : NAMED_DIGITS - CHECKSUM_DIGITS;
    }

    /** Returns the LSN; empty if this shard has no such number. */
    OptionalLong lsn(String number) {
        if (number.length() != PLAIN_DIGITS && number.length() != NAMED_DIGITS) {
            return OptionalLong.empty();
        }
        int end = endOfLsn(number);
        long lsn = 0;
        for (int i = 1; i < end; i++) {
            int digit = number.charAt(i) - '0';
            if (digit < 0 || digit > 9 || lsn > (Long.MAX_VALUE - digit) / 10) {
                return OptionalLong.empty();
            }
            lsn = lsn * 10 + digit;
        }
        return number.equals(of(lsn)) || number.equals(highestOf(lsn))
                ? OptionalLong.of(lsn)
                : OptionalLong.empty();
    }
}
