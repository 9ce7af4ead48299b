package dev.stator.interchange.canary;

import dev.stator.interchange.canary.CheckSession.CheckFailedException;
import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;

/** The checks of the global index and the stream, which a write reaches asynchronously. */
record FeedChecks(CheckSession session, CanaryItems items) {
    private static final int SHARD_PAGES_MAX = 10;

    void index() throws CheckFailedException, InterruptedException {
        String indexKey = CanaryItems.text(items.value());
        session.ask(
                Call.PUT_ITEM, items.request("\"Item\":" + items.item(",\"mark\":" + indexKey)));
        String query =
                items.request(
                        """
                        "IndexName":"%s","KeyConditionExpression":"mark = :m",
                        "ExpressionAttributeValues":{":m":%s}\
                        """
                                .formatted(CanaryTable.INDEX, indexKey));
        session.await(
                () -> items.isAt(session.ask(Call.QUERY, query), "/Items/0", 1),
                "the index lacks the item");
        session.await(
                () -> items.isAt(session.ask(Call.GET_ITEM, items.keyRequest("")), "/Item", 1),
                "an eventually consistent read lacks the item");
        session.ask(Call.DELETE_ITEM, items.keyRequest(""));
    }

    void stream() throws CheckFailedException, InterruptedException {
        String arn =
                session.ask(Call.DESCRIBE_TABLE, items.table().nameOnlyRequest())
                        .at("/Table/LatestStreamArn")
                        .text();
        session.expect(!arn.isEmpty(), "the table has no stream");
        List<String> iterators = new ArrayList<>();
        for (String shard : openShards(arn)) {
            String request =
                    "{\"StreamArn\":\"%s\",\"ShardId\":\"%s\",\"ShardIteratorType\":\"LATEST\"}"
                            .formatted(arn, shard);
            iterators.add(
                    session.ask(Call.GET_SHARD_ITERATOR, request).at("/ShardIterator").text());
        }
        session.ask(Call.PUT_ITEM, items.put());
        session.await(() -> pollShards(iterators), "the stream lacks the change");
        session.ask(Call.DELETE_ITEM, items.keyRequest(""));
    }

    /** Returns the shards without a listed child. One of them may have ended just now. */
    private List<String> openShards(String arn) throws CheckFailedException, InterruptedException {
        List<String> shards = new ArrayList<>();
        List<String> parents = new ArrayList<>();
        String start = "";
        for (int pages = 0; pages < SHARD_PAGES_MAX; pages++) {
            Json page =
                    session.ask(
                            Call.DESCRIBE_STREAM, "{\"StreamArn\":\"%s\"%s}".formatted(arn, start));
            Json listed = page.at("/StreamDescription/Shards");
            shards.addAll(listed.texts("/ShardId"));
            parents.addAll(listed.texts("/ParentShardId"));
            String last = page.at("/StreamDescription/LastEvaluatedShardId").text();
            if (last.isEmpty()) {
                break;
            }
            start = ",\"ExclusiveStartShardId\":\"" + last + "\"";
        }
        shards.removeAll(parents);
        session.expect(!shards.isEmpty(), "the stream has no shard");
        return shards;
    }

    /**
     * Advances each iterator once.
     *
     * @return whether the change was read, or a shard has ended so that it may be in a new one
     */
    private boolean pollShards(List<String> iterators)
            throws CheckFailedException, InterruptedException {
        for (int i = 0; i < iterators.size(); i++) {
            Json page =
                    session.ask(
                            Call.GET_RECORDS, "{\"ShardIterator\":\"" + iterators.get(i) + "\"}");
            iterators.set(i, page.at("/NextShardIterator").text());
            for (Json record : page.member("Records").list()) {
                if (record.member("eventName").isPresent()
                        && items.isAt(record, "/dynamodb/NewImage", 1)) {
                    return true;
                }
            }
            if (iterators.get(i).isEmpty()) {
                return true;
            }
        }
        return false;
    }
}
