package dev.stator.server.config;

import dev.stator.router.consumertable.FailureDestination;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A queue of SQS that triggers may name as their failure destination: an entry of the key {@code
 * queues}.
 *
 * @param target has the URL of the queue's server
 * @param queueUrl names the queue to its server
 */
public record QueueEntry(
        FailureDestination.Queue queue, CallTarget target, String queueUrl, List<String> accounts) {
    private static final int QUEUES_MAX = 1_000;

    private static final NestedKey<FailureDestination.Queue> ARN =
            NestedKey.text(
                    "arn",
                    QueueEntry::queueOf,
                    "The ARN that mappings use: arn:aws:sqs:REGION:ACCOUNT:NAME. Create the queue yourself. It cannot be a FIFO queue.");
    private static final NestedKey<URI> URL =
            NestedKey.text(
                    "url",
                    QueueEntry::urlOf,
                    "The queue's URL, as CreateQueue returns it. To a URL without a path, /ACCOUNT/NAME of the ARN is added.");
    private static final NestedKey<List<String>> ACCOUNTS =
            NestedKey.words(
                    "accounts",
                    BucketAccounts::accountsOf,
                    "The accounts whose mappings may send to the queue.");
    static final List<NestedKey<?>> KEYS =
            Stream.concat(Stream.of(ARN, URL, ACCOUNTS), CallTarget.KEYS.stream()).toList();

    /** Returns the queues by their ARNs. */
    static Optional<Map<String, QueueEntry>> read(ConfigSection top, String key) {
        Map<String, QueueEntry> all = new HashMap<>();
        for (ConfigSection section : top.sections(key, QUEUES_MAX)) {
            NestedKey.refuseOthers(section, KEYS);
            FailureDestination.Queue queue = ARN.in(section);
            URI url = URL.in(section);
            String server = CallTarget.serverOf(url);
            String given = url.getRawPath().replaceFirst("/+$", "");
            String path = given.isEmpty() ? "/" + queue.owner() + "/" + queue.name() : given;
            // The part before the account and the name is the server's base path.
            URI endpoint = URI.create(server + path.replaceFirst("(/[^/]*){1,2}$", "/"));
            QueueEntry entry =
                    new QueueEntry(
                            queue,
                            CallTarget.read(section, endpoint),
                            server + path,
                            ACCOUNTS.in(section));
            if (all.put(queue.arn(), entry) != null) {
                throw section.refuse(ARN.key(), queue.arn() + " is listed twice");
            }
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(Map.copyOf(all));
    }

    private static FailureDestination.Queue queueOf(String text) {
        FailureDestination.Queue.problemOf(text)
                .ifPresent(problem -> {
                    throw new ConfigException(problem);
                });
        return new FailureDestination.Queue(text);
    }

    private static URI urlOf(String text) {
        URI url = CallTarget.endpointOf(text);
        if (url.getUserInfo() != null) {
            throw new ConfigException("expected a URL without a user");
        }
        return url;
    }

    @Override
    public String toString() {
        return "%s: %s, accounts %s".formatted(queue.arn(), target, accounts);
    }
}
