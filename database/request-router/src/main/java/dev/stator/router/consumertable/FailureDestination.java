package dev.stator.router.consumertable;

import java.util.Optional;
import java.util.regex.Pattern;

/** Where a mapping reports the batches that it gives up. */
public sealed interface FailureDestination {
    /** A bucket, which receives an object with the batch's records. */
    record Bucket(String name) implements FailureDestination {}

    /** A queue, which receives a message with the records' position in the stream. */
    record Queue(String arn) implements FailureDestination {
        private static final Pattern ARN =
                Pattern.compile("arn:aws[a-z-]{0,16}:sqs:[a-z0-9-]{1,64}:[0-9]{12}:[\\w-]{1,80}");

        /** Returns why a text is not the ARN of a queue that can be a destination. */
        public static Optional<String> problemOf(String arn) {
            if (ARN.matcher(arn).matches()) {
                return Optional.empty();
            }
            return Optional.of(
                    arn.endsWith(".fifo")
                            ? "a FIFO queue cannot be a failure destination: " + arn
                            : "expected the ARN of a queue, arn:aws:sqs:REGION:ACCOUNT:NAME, not "
                                    + arn);
        }

        public String region() {
            return arn.split(":", -1)[3];
        }

        public String owner() {
            return arn.split(":", -1)[4];
        }

        public String name() {
            return arn.split(":", -1)[5];
        }
    }
}
