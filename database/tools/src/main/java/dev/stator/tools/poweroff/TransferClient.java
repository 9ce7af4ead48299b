package dev.stator.tools.poweroff;

import dev.stator.interchange.json.Json;
import dev.stator.model.history.ItemForm;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes transfers, and reads all accounts in one transaction now and then. */
record TransferClient(WaitingClient node, Checkers checkers, SplittableRandom random)
        implements Client {
    private static final int ATTEMPTS_MAX = 3;
    private static final int AMOUNT_MAX = 1_000;

    /** Transactions that meet at an account cancel each other. */
    private static final int PAUSE_MILLIS_MAX = 300;

    @Override
    public long step() throws FindingException, InterruptedException {
        if (random.nextInt(4) == 0) {
            audit();
        } else {
            transfer();
        }
        return random.nextInt(PAUSE_MILLIS_MAX);
    }

    private void audit() throws FindingException, InterruptedException {
        String gets =
                IntStream.range(0, Transfer.ACCOUNTS)
                        .mapToObj(account ->
                                "{\"Get\":{\"TableName\":\"%s\",\"Key\":%s}}"
                                        .formatted(
                                                Table.NAME,
                                                Table.keyJson(Transfer.account(account))))
                        .collect(Collectors.joining(","));
        Reply reply = Reply.of(node, "TransactGetItems", "{\"TransactItems\":[" + gets + "]}");
        if (reply.outcome() == Outcome.DONE) {
            List<Long> balances = new ArrayList<>();
            for (Json response : reply.answer().member("Responses").list()) {
                balances.add(
                        Transfer.balance(
                                Table.itemIfPresent(response.member("Item")).orElse(null)));
            }
            TransferChecker.checkAudit(balances);
        }
    }

    private void transfer() throws FindingException, InterruptedException {
        int from = random.nextInt(Transfer.ACCOUNTS);
        int to = (from + 1 + random.nextInt(Transfer.ACCOUNTS - 1)) % Transfer.ACCOUNTS;
        Transfer transfer =
                new Transfer(checkers.nextNumber(), from, to, 1L + random.nextInt(AMOUNT_MAX));
        Outcome outcome = send(request(transfer));
        checkers.transfers().made(transfer, outcome);
        for (ItemKey key :
                List.of(Transfer.account(from), Transfer.account(to), transfer.receipt())) {
            checkers.stream().written(key, transfer.number(), outcome);
        }
    }

    /** Repeats the request under its token, also some that are done: it must take effect once. */
    private Outcome send(String request) throws FindingException, InterruptedException {
        Outcome outcome = Reply.of(node, "TransactWriteItems", request).outcome();
        boolean repeats =
                outcome == Outcome.UNKNOWN || (outcome == Outcome.DONE && random.nextInt(8) == 0);
        for (int attempts = 1; repeats && attempts < ATTEMPTS_MAX; attempts++) {
            if (Reply.of(node, "TransactWriteItems", request).outcome() == Outcome.DONE) {
                return Outcome.DONE;
            }
        }
        return outcome;
    }

    private static String request(Transfer transfer) {
        long number = transfer.number();
        ItemImage image = ItemImage.of(OptionalLong.of(number), OptionalLong.empty());
        return """
        {"ClientRequestToken":"transfer-%d","TransactItems":[%s,%s,{"Put":{"TableName":"%s","Item":%s}}]}\
        """
                .formatted(
                        number,
                        add(transfer.from(), -transfer.amount(), number),
                        add(transfer.to(), transfer.amount(), number),
                        Table.NAME,
                        Table.json(
                                ItemForm.item(transfer.receipt(), image, number, 0).attributes()));
    }

    private static String add(int account, long amount, long number) {
        return """
        {"Update":{"TableName":"%s","Key":%s,"UpdateExpression":"SET w = :w, v = :v ADD n :n",
                   "ExpressionAttributeValues":{":w":{"N":"%d"},":v":{"S":"%d"},":n":{"N":"%d"}}}}\
        """
                .formatted(
                        Table.NAME,
                        Table.keyJson(Transfer.account(account)),
                        number,
                        number,
                        amount);
    }
}
