package dev.stator.model.error;

import dev.stator.generator.Tag;

/**
 * Which limit stopped a request (API reference, ThrottlingReason).
 *
 * @param resourceArn of the table or index
 */
public record ThrottlingReason(Target target, Access access, Limit limit, String resourceArn) {
    /** What was limited. */
    public enum Target {
        @Tag(0)
        TABLE("Table"),
        @Tag(1)
        INDEX("Index");

        private final String word;

        Target(String word) {
            this.word = word;
        }
    }

    /** Reads and writes are limited separately. */
    public enum Access {
        @Tag(0)
        READ("Read"),
        @Tag(1)
        WRITE("Write");

        private final String word;

        Access(String word) {
            this.word = word;
        }
    }

    /** The limit that was reached. */
    public enum Limit {
        @Tag(0)
        PROVISIONED_THROUGHPUT("ProvisionedThroughputExceeded"),
        @Tag(1)
        ACCOUNT("AccountLimitExceeded"),
        @Tag(2)
        KEY_RANGE("KeyRangeThroughputExceeded"),
        @Tag(3)
        MAX_ON_DEMAND("MaxOnDemandThroughputExceeded");

        private final String word;

        Limit(String word) {
            this.word = word;
        }

        /** Returns the limit's part in the names of CloudWatch's metrics: KeyRangeThroughput. */
        public String shortWord() {
            return word.substring(0, word.length() - "Exceeded".length());
        }
    }

    /** One of the sixteen words of the API, such as TableReadProvisionedThroughputExceeded. */
    public String reason() {
        return target.word + access.word + limit.word;
    }
}
