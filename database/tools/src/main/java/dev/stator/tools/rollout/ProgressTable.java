package dev.stator.tools.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.NodeCall.Level;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.model.admin.PolicyCall;
import dev.stator.model.table.RolloutTable;
import dev.stator.tools.client.BlockingClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The table that stores a rollout's progress, holds the feature level, and lets one command run.
 *
 * <p>Its resource policy denies everything to all but the operator's user. Its only item names the
 * policy's revision, so an item that was written before the policy, by anyone, is not believed.
 *
 * <p>The item also names the command that owns it, and every write is conditional on that. The
 * owner raises a counter every two seconds. Another command takes the item once the counter has
 * stood still for a while, so no clocks are compared. An owner that was only frozen finds out at
 * its next write, which comes before its next restart of a node.
 */
final class ProgressTable implements AutoCloseable {
    private static final String TABLE = "\"TableName\":\"" + RolloutTable.NAME + "\"";
    private static final String ITEM = TABLE + ",\"Key\":{\"rollout\":{\"S\":\"progress\"}}";
    private static final String READ = "{" + ITEM + ",\"ConsistentRead\":true}";
    private static final String NOT_FOUND = "ResourceNotFoundException";
    private static final String DENIED = "AccessDeniedException";
    private static final String CONFLICT = "ConditionalCheckFailedException";
    private static final long BEAT_MILLIS = 2_000;
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final Duration CHANGE_MAX = Duration.ofMinutes(2);

    private final ClusterClient cluster;
    private final Consumer<String> log;
    private final String user;
    private final String owner = UUID.randomUUID().toString();
    private final Thread heartbeat = Thread.ofVirtual().unstarted(this::beat);
    private volatile boolean isOwner;
    private volatile boolean isLost;
    private volatile Version latest = new Version(Progress.NONE, 0);
    private final AtomicLong storedNumber = new AtomicLong();

    /**
     * @param number keeps a write that has timed out from replacing a later one
     */
    private record Version(Progress progress, long number) {}

    ProgressTable(ClusterClient cluster, Consumer<String> log)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.log = log;
        var explain =
                new PolicyCall.ExplainAccess(
                        cluster.accessKeyId(),
                        "ListTables",
                        "{}",
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        user = cluster.askPatiently(client -> client.ask(explain)).principalArn();
        if (!user.matches("arn:aws:iam::[0-9]{12}:user/.+")) {
            throw new StopException("this needs the access key of a user with 'operator: true'");
        }
    }

    String account() {
        return user.split(":", -1)[4];
    }

    /** Refuses to go on beside a rollout in another account, whose item this key cannot read. */
    void requireNoOther(Nodes nodes) throws StopException {
        for (String account : nodes.level().map(Level::rolloutAccounts).orElse(List.of())) {
            if (!account.equals(account())) {
                throw new StopException(
                        "account %s has a table %s. If an operator has begun a rollout there, use that operator's key; if not, delete the table"
                                .formatted(account, RolloutTable.NAME));
            }
        }
    }

    boolean isIn(Nodes nodes) {
        return nodes.level().map(Level::rolloutAccounts).orElse(List.of()).contains(account());
    }

    /** Reads the progress without taking the item. */
    Progress peek() throws IOException, InterruptedException {
        return progressOf(item());
    }

    /**
     * Creates the table unless it exists, and becomes the owner of its item.
     *
     * @param takesOver whether a rollout of another user is to be continued
     */
    void acquire(boolean takesOver) throws IOException, InterruptedException {
        String arn = create(takesOver);
        BlockingClient.Response policy =
                cluster.require(
                        "GetResourcePolicy",
                        "{\"ResourceArn\":" + quoted(arn) + "}",
                        "PolicyNotFoundException");
        Json item = item();
        String revision = policy.json().member("RevisionId").text();
        boolean isProtected =
                Json.of(policy.json().member("Policy").text().getBytes(UTF_8))
                        .equals(Optional.of(Json.parse(policy())));
        if (!takesOver
                && (!isProtected
                        || (item.isPresent() && !item.at("/revision/S").text().equals(revision)))) {
            throw ofAnother();
        }
        if (!isProtected) {
            revision =
                    cluster.require(
                                    "PutResourcePolicy",
                                    "{\"ResourceArn\":%s,\"Policy\":%s}"
                                            .formatted(quoted(arn), quoted(policy())))
                            .json()
                            .member("RevisionId")
                            .text();
        }
        awaitSilence(item);
        take(item, revision);
    }

    /** Returns the table's ARN, once it is active. */
    private String create(boolean takesOver) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(CHANGE_MAX);
        do {
            BlockingClient.Response described =
                    cluster.require("DescribeTable", "{" + TABLE + "}", NOT_FOUND, DENIED);
            Json table = described.json().member("Table");
            if (described.errorType().equals(NOT_FOUND)) {
                cluster.require("CreateTable", definition(), "ResourceInUseException");
            } else if (described.errorType().equals(DENIED)) {
                unlock(takesOver, described);
            } else if (!table.member("KeySchema").texts("/AttributeName").equals(List.of("rollout"))
                    && !table.member("TableStatus").text().equals("DELETING")) {
                throw new StopException(
                        "the table %s exists, and no rollout has created it; move its items elsewhere, and delete it"
                                .formatted(RolloutTable.NAME));
            } else if (table.member("TableStatus").text().equals("ACTIVE")) {
                return table.member("TableArn").text();
            }
        } while (deadline.pause());
        throw new StopException(
                "the table %s is not active after %s".formatted(RolloutTable.NAME, deadline));
    }

    /** An operator may delete any policy in its account. */
    private void unlock(boolean takesOver, BlockingClient.Response denial)
            throws IOException, InterruptedException {
        if (!denial.message().contains("resource-based policy")
                || !denial.message().contains("explicit deny")) {
            throw new StopException(ClusterClient.describe("DescribeTable", denial));
        }
        if (!takesOver) {
            throw ofAnother();
        }
        String arn =
                "arn:aws:dynamodb:%s:%s:table/%s"
                        .formatted(cluster.region(), account(), RolloutTable.NAME);
        cluster.require("DeleteResourcePolicy", "{\"ResourceArn\":" + quoted(arn) + "}");
    }

    private static StopException ofAnother() {
        return new StopException(
                "another user has begun a rollout, or has changed its table %s; use that user's key, or add --take-over"
                        .formatted(RolloutTable.NAME));
    }

    private String definition() {
        return """
        {%s,"BillingMode":"PROVISIONED","ProvisionedThroughput":{"ReadCapacityUnits":50,"WriteCapacityUnits":50},
         "AttributeDefinitions":[{"AttributeName":"rollout","AttributeType":"S"}],
         "KeySchema":[{"AttributeName":"rollout","KeyType":"HASH"}],"ResourcePolicy":%s}\
        """
                .formatted(TABLE, quoted(policy()));
    }

    private String policy() {
        return """
        {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"dynamodb:*","Resource":"*",\
        "Condition":{"StringNotEquals":{"aws:PrincipalArn":%s}}}]}\
        """
                .formatted(quoted(user));
    }

    private Json item() throws IOException, InterruptedException {
        BlockingClient.Response read = cluster.require("GetItem", READ, DENIED);
        if (!read.isSuccess()) {
            throw ofAnother();
        }
        return read.json().member("Item");
    }

    private static Progress progressOf(Json item) throws StopException {
        String text = item.at("/progress/S").text();
        return text.isEmpty()
                ? Progress.NONE
                : Progress.parse(text)
                        .orElseThrow(() ->
                                new StopException(
                                        "this version of the command cannot read the progress in the table "
                                                + RolloutTable.NAME));
    }

    private void awaitSilence(Json first) throws IOException, InterruptedException {
        if (first.at("/holder/S").text().isEmpty()) {
            return;
        }
        log.accept(
                "waiting %d s to see whether another command still runs"
                        .formatted(LEASE.toSeconds()));
        Deadline deadline = new Deadline(LEASE);
        while (deadline.pause()) {
            if (!item().member("beat").equals(first.member("beat"))) {
                throw running();
            }
        }
    }

    private static StopException running() {
        return new StopException("another command runs this rollout; wait for it, or stop it");
    }

    private void take(Json seen, String revision) throws IOException, InterruptedException {
        latest = new Version(progressOf(seen), 0);
        String body =
                update(
                        "SET holder = :me, revision = :revision, saves = :zero ADD beat :one",
                        "attribute_not_exists(beat) OR beat = :seen OR holder = :me",
                        ",\":revision\":{\"S\":%s},\":zero\":{\"N\":\"0\"},\":seen\":{\"N\":%s}"
                                .formatted(
                                        quoted(revision), quoted(seen.at("/beat/N").textOr("0"))));
        if (!cluster.require("UpdateItem", body, CONFLICT).isSuccess()) {
            throw running();
        }
        isOwner = true;
        cluster.distrust(progress().changed());
        heartbeat.start();
    }

    private String update(String expression, String condition, String moreValues) {
        return """
        {%s,"UpdateExpression":"%s","ConditionExpression":"%s",
         "ExpressionAttributeValues":{":me":{"S":"%s"},":one":{"N":"1"}%s}}\
        """
                .formatted(ITEM, expression, condition, owner, moreValues);
    }

    private void beat() {
        try {
            while (isOwner()) {
                renew();
                Thread.sleep(BEAT_MILLIS);
            }
        } catch (InterruptedException _) {
            // The table is closed.
        }
    }

    private void renew() throws InterruptedException {
        Version version = latest;
        String body =
                version.number > storedNumber.get()
                        ? storing(version)
                        : update("ADD beat :one", "holder = :me", "");
        try {
            onAnswer(version, cluster.ask(ClusterClient.call("UpdateItem", body)));
        } catch (IOException _) {
            // The next beat tries again, and the next save reports the cause.
        }
    }

    /** A bad build may refuse a write wrongly, so a read has to confirm that the item is lost. */
    private void onAnswer(Version version, BlockingClient.Response write)
            throws IOException, InterruptedException {
        if (write.isSuccess()) {
            storedNumber.accumulateAndGet(version.number, Math::max);
        } else {
            BlockingClient.Response read = cluster.ask(ClusterClient.call("GetItem", READ));
            if (read.isSuccess()
                    ? !read.json().at("/Item/holder/S").text().equals(owner)
                    : List.of(DENIED, NOT_FOUND).contains(read.errorType())) {
                isLost = true;
            }
        }
    }

    void requireOwner() throws StopException {
        if (isLost) {
            throw new StopException(
                    "another command has taken this rollout over, or its table is gone");
        }
    }

    /**
     * Tries once to store the progress, and requires to be the owner still. No answer counts as
     * yes.
     */
    void confirmOwner() throws StopException, InterruptedException {
        renew();
        requireOwner();
    }

    Progress progress() {
        return latest.progress;
    }

    /** Sets the progress, which the first beat stores that the cluster answers. */
    void saveSoon(Progress next) {
        latest = new Version(next, latest.number + 1);
        cluster.distrust(next.changed());
    }

    private String storing(Version version) {
        return update(
                "SET progress = :progress, saves = :saves ADD beat :one",
                "holder = :me AND saves <= :saves",
                ",\":progress\":{\"S\":%s},\":saves\":{\"N\":\"%d\"}"
                        .formatted(quoted(version.progress.toJson()), version.number));
    }

    /** Stores the progress. If that fails, {@link #progress} has it all the same. */
    void save(Progress next) throws IOException, InterruptedException {
        saveSoon(next);
        BlockingClient.Response write =
                cluster.require("UpdateItem", storing(latest), CONFLICT, DENIED, NOT_FOUND);
        onAnswer(latest, write);
        requireOwner();
        if (!write.isSuccess()) {
            throw new IOException(ClusterClient.describe("UpdateItem", write));
        }
    }

    /** Deletes the table, which lets the feature level rise. Only the owner may. */
    void delete() throws IOException, InterruptedException {
        save(progress());
        cluster.require("DeleteTable", "{" + TABLE + "}", NOT_FOUND, "ResourceInUseException");
        isOwner = false;
        Deadline deadline = new Deadline(CHANGE_MAX);
        while (cluster.require("DescribeTable", "{" + TABLE + "}", NOT_FOUND).isSuccess()) {
            if (!deadline.pause()) {
                throw new StopException(
                        "the table %s is not deleted after %s"
                                .formatted(RolloutTable.NAME, deadline));
            }
        }
    }

    boolean isOwner() {
        return isOwner && !isLost;
    }

    /** Lets the next command start at once. If that fails, it waits for the lease. */
    void release() throws InterruptedException {
        if (isOwner()) {
            renew();
            isOwner = false;
            try {
                var _ =
                        cluster.ask(
                                ClusterClient.call(
                                        "UpdateItem",
                                        update("REMOVE holder ADD beat :one", "holder = :me", "")));
            } catch (IOException e) {
                log.accept(
                        "the next command will wait %d s: %s"
                                .formatted(LEASE.toSeconds(), e.getMessage()));
            }
        }
    }

    @Override
    public void close() {
        heartbeat.interrupt();
    }

    private static String quoted(String text) {
        return new Json.Text(text).serialize();
    }
}
