package dev.stator.interchange.canary;

import dev.stator.interchange.canary.Conversation.Ended;
import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;

/** The checks of what follows a write after a while: the global index and the stream. */
record FeedChecks(Conversation talk, Items items) {
    private static final int SHARD_PAGES_MAX = 10;

    void index() throws Ended, InterruptedException {
        String mark = Items.text(items.value());
        talk.ask(Call.PUT_ITEM, items.request("\"Item\":" + items.item(",\"mark\":" + mark)));
        String query =
                items.request(
                        """
                        "IndexName":"%s","KeyConditionExpression":"mark = :m",
                        "ExpressionAttributeValues":{":m":%s}\
                        """
                                .formatted(CanaryTable.INDEX, mark));
        talk.await(
                () -> items.isAt(talk.ask(Call.QUERY, query), "/Items/0", 1),
                "the index lacks the item");
        talk.await(
                () -> items.isAt(talk.ask(Call.GET_ITEM, items.about("")), "/Item", 1),
                "an eventually consistent read lacks the item");
        talk.ask(Call.DELETE_ITEM, items.about(""));
    }

    void stream() throws Ended, InterruptedException {
        String arn =
                talk.ask(Call.DESCRIBE_TABLE, items.table().naming())
                        .at("/Table/LatestStreamArn")
                        .text();
        talk.expect(!arn.isEmpty(), "the table has no stream");
        List<String> iterators = new ArrayList<>();
        for (String shard : openShards(arn)) {
            String request =
                    "{\"StreamArn\":\"%s\",\"ShardId\":\"%s\",\"ShardIteratorType\":\"LATEST\"}"
                            .formatted(arn, shard);
            iterators.add(talk.ask(Call.GET_SHARD_ITERATOR, request).at("/ShardIterator").text());
        }
        talk.ask(Call.PUT_ITEM, items.put());
        talk.await(() -> readsOn(iterators), "the stream lacks the change");
        talk.ask(Call.DELETE_ITEM, items.about(""));
    }

    /** Returns the shards without a listed child. One of them may have ended just now. */
    private List<String> openShards(String arn) throws Ended, InterruptedException {
        List<String> shards = new ArrayList<>();
        List<String> parents = new ArrayList<>();
        String start = "";
        for (int pages = 0; pages < SHARD_PAGES_MAX; pages++) {
            Json page =
                    talk.ask(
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
        talk.expect(!shards.isEmpty(), "the stream has no shard");
        return shards;
    }

    /**
     * Advances each iterator once.
     *
     * @return whether the change was read, or a shard has ended so that it may be in a new one
     */
    private boolean readsOn(List<String> iterators) throws Ended, InterruptedException {
        for (int i = 0; i < iterators.size(); i++) {
            Json page =
                    talk.ask(Call.GET_RECORDS, "{\"ShardIterator\":\"" + iterators.get(i) + "\"}");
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
