package dev.stator.tools.poweroff;

import dev.stator.interchange.json.Json;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.ViolationException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes transfers, and reads all accounts in one transaction now and then. */
record TransferClient(BlockingClient node, Checkers checkers, SplittableRandom random)
        implements LoadClient {
    private static final int ATTEMPTS_MAX = 3;
    private static final int AMOUNT_MAX = 1_000;

    /** The pause limits conflicts, since transactions on the same account cancel each other. */
    private static final int PAUSE_MILLIS_MAX = 300;

    @Override
    public long step() throws ViolationException, InterruptedException {
        if (random.nextInt(4) == 0) {
            audit();
        } else {
            transfer();
        }
        return random.nextInt(PAUSE_MILLIS_MAX);
    }

    private void audit() throws ViolationException, InterruptedException {
        String gets =
                IntStream.range(0, Transfer.ACCOUNTS)
                        .mapToObj(account ->
                                "{\"Get\":{\"TableName\":\"%s\",\"Key\":%s}}"
                                        .formatted(
                                                PowerOffTable.NAME,
                                                PowerOffTable.keyJson(Transfer.account(account))))
                        .collect(Collectors.joining(","));
        CallResult reply =
                CallResult.of(node, "TransactGetItems", "{\"TransactItems\":[" + gets + "]}");
        if (reply.outcome() == CallOutcome.DONE) {
            List<Long> balances = new ArrayList<>();
            for (Json response : reply.answer().member("Responses").list()) {
                balances.add(
                        Transfer.balance(
                                PowerOffTable.itemIfPresent(response.member("Item")).orElse(null)));
            }
            TransferChecker.checkAudit(balances);
        }
    }

    private void transfer() throws ViolationException, InterruptedException {
        int from = random.nextInt(Transfer.ACCOUNTS);
        int to = (from + 1 + random.nextInt(Transfer.ACCOUNTS - 1)) % Transfer.ACCOUNTS;
        Transfer transfer =
                new Transfer(checkers.nextNumber(), from, to, 1L + random.nextInt(AMOUNT_MAX));
        CallOutcome outcome = send(request(transfer));
        checkers.transfers().add(transfer, outcome);
        for (ItemKey key :
                List.of(Transfer.account(from), Transfer.account(to), transfer.receipt())) {
            checkers.stream().written(key, transfer.number(), outcome);
        }
    }

    /**
     * Sends a transaction. It is retried with the same token after an unknown outcome, and
     * sometimes after a success, to check that it takes effect once.
     */
    private CallOutcome send(String request) throws ViolationException, InterruptedException {
        CallOutcome outcome = CallResult.of(node, "TransactWriteItems", request).outcome();
        boolean retries =
                outcome == CallOutcome.UNKNOWN
                        || (outcome == CallOutcome.DONE && random.nextInt(8) == 0);
        for (int attempts = 1; retries && attempts < ATTEMPTS_MAX; attempts++) {
            if (CallResult.of(node, "TransactWriteItems", request).outcome() == CallOutcome.DONE) {
                return CallOutcome.DONE;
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
                        PowerOffTable.NAME,
                        PowerOffTable.json(
                                WorkloadItems.item(transfer.receipt(), image, number, 0)
                                        .attributes()));
    }

    private static String add(int account, long amount, long number) {
        return """
        {"Update":{"TableName":"%s","Key":%s,"UpdateExpression":"SET w = :w, v = :v ADD n :n",
                   "ExpressionAttributeValues":{":w":{"N":"%d"},":v":{"S":"%d"},":n":{"N":"%d"}}}}\
        """
                .formatted(
                        PowerOffTable.NAME,
                        PowerOffTable.keyJson(Transfer.account(account)),
                        number,
                        number,
                        amount);
    }
}
