package dev.stator.router.routing;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.PageCharge;
import dev.stator.protocol.globaltables.PeerAnswer;
import dev.stator.protocol.globaltables.PeerCall;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ToRange;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.Spot;
import dev.stator.replication.GroupId;
import dev.stator.router.operations.context.DelegatingPeers;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.operations.context.Peers;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.TriggerRules;
import dev.stator.router.transactions.Client;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.TransactionPort.Reply;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request on its way through a router: what its operation asked and is not answered yet.
 *
 * <p>Where a table turns out to be no more, another one may have its name by now, which a cached
 * table did not tell. So the request starts again from the beginning, once, and only if it wrote
 * nothing: the answer that the table is gone is held back until no other question is open.
 */
final class RequestRun extends GatedContext {
    private final Router router;
    private final Arrival arrival;
    private final boolean again;
    private final RequestTolls tolls;

    /** In the order in which they were asked; few, of which the eldest end first. */
    private final List<Question> open = new ArrayList<>(2);

    private final List<Runnable> heldBack = new ArrayList<>(0);
    private boolean mayHaveWritten;
    private boolean ended;

    /** Not null while an operation makes the calls of a batch. */
    private @Nullable WriteBatches batches;

    /** A table was used of which no MemDS node could say whether it is still there. */
    private boolean restsOnDoubt;

    /** How long it has waited for a record of a stream. That is no latency. */
    private long parkedNanos;

    RequestRun(Router router, RouterCore core, Arrival arrival, boolean again) {
        super(
                core,
                router.policies(),
                arrival.caller(),
                arrival.request().operation(),
                arrival.requester().isDryRun());
        this.router = router;
        this.arrival = arrival;
        this.again = again;
        this.tolls =
                new RequestTolls(
                        core, operation(), region(), arrivedAtMillis(), arrival.isOfSystem());
    }

    Arrival arrival() {
        return arrival;
    }

    void start() {
        arrival.request().start(this);
    }

    @Override
    void decided(AccessRequest request, Decision decision, boolean isEnforced) {
        arrival.requester().decided(request, decision, isEnforced);
    }

    @Override
    boolean hasEnded() {
        return ended;
    }

    @Override
    public Peers peers() {
        return new DelegatingPeers(router.peers()) {

            @Override
            public <R extends PeerAnswer> void call(
                    String region,
                    PeerCall<R> call,
                    Consumer<R> answered,
                    Consumer<ApiError> failed) {
                if (isHeld()) {
                    hold(() -> call(region, call, answered, failed));
                    return;
                }
                Answer<Runnable> answer = new Answer<>(Runnable::run);
                PeerQuestion question = new PeerQuestion(region, answer, failed);
                if (ask(question, answer)) {
                    mayHaveWritten = true;
                    router.peers()
                            .call(
                                    region,
                                    call,
                                    found -> question.end(() -> answered.accept(found)),
                                    question::fail);
                }
            }
        };
    }

    @Override
    public TriggerRules triggerRules() {
        return router.triggerRules();
    }

    @Override
    public boolean isOwnRegion(String region) {
        return region.equals(region()) || region.equals(router.place().region());
    }

    @Override
    public long arrivedAtMillis() {
        return arrival.times().wallMillis();
    }

    @Override
    public long elapsedNanos() {
        return core.nowNanos() - arrival.times().arrivedNanos();
    }

    @Override
    public void findTable(String tableName, Consumer<Optional<TableDescriptor>> then) {
        checkLookup(tableName);
        Answer<Optional<TableDescriptor>> answer =
                new Answer<>(found -> {
                    if (found.isPresent()) {
                        restsOnDoubt |= !core.directory().isSureOf(found.get());
                        noteFound(found.get());
                        arrival.requester().uses(tableName, found.get());
                    }
                    deliver(tableName, found, !restsOnDoubt, then);
                });
        Runnable failed =
                () -> {
                    arrival.requester().uses(tableName, null);
                    refuse(mayHaveWritten ? Failures.NO_ANSWER_IN_TIME : Failures.NO_METADATA);
                };
        TableSearch search = new TableSearch(core, accountId(), tableName, answer, failed);
        if (ask(search, answer)) {
            search.start();
        }
    }

    @Override
    public void findPartition(
            TableDescriptor table, GroupId group, Consumer<Optional<PartitionDescriptor>> then) {
        checkLookup(table.name());
        if (isHeld()) {
            hold(() -> findPartition(table, group, then));
            return;
        }
        Answer<Optional<PartitionDescriptor>> answer = new Answer<>(then);
        GroupSearch search = new GroupSearch(answer);
        if (ask(search, answer)) {
            search.start(core.directory(), table, group);
        }
    }

    @Override
    public <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> asked,
            Consumer<Outcome<R>> then) {
        checkItemCall(table);
        if (isHeld()) {
            hold(() -> call(table, key, asked, then));
            return;
        }
        PartitionRequest<R> request = tolls.chargeable(table, asked);
        Answer<Outcome<R>> answer = new Answer<>(then);
        RequestTolls.Call toll = tolls.new Call(table, table.id(), key, request);
        RoutedCall.Receiver<R> receiver = new ItemReceiver<>(table, key, request, toll, answer);
        RoutedCall<R> call =
                new RoutedCall<>(core, table.id(), new Spot.At(key), request, receiver);
        if (ask(call, answer)) {
            admit(call, toll, receiver);
        }
    }

    @Override
    public void together(Runnable calls) {
        WriteBatches gathered = new WriteBatches(core, arrival.client());
        batches = gathered;
        try {
            calls.run();
        } finally {
            batches = null;
        }
        gathered.send();
    }

    private void start(RoutedCall<?> call) {
        if (batches == null) {
            call.startForClient(arrival.client());
        } else {
            batches.add(call);
        }
    }

    /** Starts the call once it has its tokens. */
    private void admit(
            RoutedCall<?> call, RequestTolls.Call toll, RoutedCall.Receiver<?> receiver) {
        if (toll.isLimited()) {
            toll.admit(() -> start(call), error -> receiver.failed(error, true));
        } else {
            start(call);
        }
    }

    @Override
    public void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageCharge before,
            Consumer<RangeOutcome> then) {
        checkRangeCall(table);
        if (isHeld()) {
            hold(() -> callRange(table, read, request, before, then));
            return;
        }
        Answer<RangeOutcome> answer = new Answer<>(then);
        RequestTolls.Call toll = tolls.new Call(table, read, request, before);
        if (request.range().isEmpty()) {
            toll.readNothing(answer);
            return;
        }
        Spot spot =
                request.forward()
                        ? new Spot.At(request.range().from())
                        : new Spot.Below(Optional.ofNullable(request.range().to()));

        RangeReceiver receiver = new RangeReceiver(table, request, toll, answer);
        RoutedCall<ToRange> call = new RoutedCall<>(core, read, spot, request, receiver);
        if (ask(call, answer)) {
            admit(call, toll, receiver);
        }
    }

    @Override
    public void reserve(long bytes) {
        if (!arrival.requester().reserve(bytes)) {
            throw new ApiException(Overload.MEMORY.error());
        }
    }

    @Override
    public void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Consumer<Outcome<PartitionResponse.ToReadChanges>> then) {
        checkStreamCall();
        if (isHeld()) {
            hold(() -> readStreamShard(partition, request, rules, then));
            return;
        }
        Answer<Outcome<PartitionResponse.ToReadChanges>> answer = new Answer<>(then);
        StreamShardRead.Receiver receiver =
                new StreamShardRead.Receiver() {
                    @Override
                    public void answered(
                            PartitionResponse.ToReadChanges answered, long waitedNanos) {
                        parkedNanos += waitedNanos;
                        if (answered instanceof PartitionResponse.ChangesRead page
                                && !arrival.requester().reserve(page.sizeBytes())) {
                            failed(Overload.MEMORY.error());
                            return;
                        }

                        answer.accept(new Outcome.Served<>(answered));
                    }

                    @Override
                    public void failed(ApiError error) {
                        answer.accept(new Outcome.Failed<>(error, true));
                    }
                };
        StreamShardRead read =
                new StreamShardRead(core, arrival.client(), partition, request, rules, receiver);
        if (ask(read, answer)) {
            read.start();
        }
    }

    @Override
    public void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
        transaction.writes().forEach(write -> checkItemCall(write.table()));
        if (isHeld()) {
            hold(() -> write(transaction, then));
            return;
        }
        Answer<WriteOutcome> answer = new Answer<>(then);
        DetachedWait<WriteOutcome> wait =
                new DetachedWait<>(
                        answer,
                        new WriteOutcome.Failed(Failures.TRANSACTION_OUTCOME_UNKNOWN, false));
        if (ask(wait, answer)) {
            mayHaveWritten = true;
            TransactionToll toll = TransactionToll.of(core, tolls, transaction);
            Client client = new TransactionClient(toll);
            Consumer<WriteOutcome> done = outcome -> wait.accept(toll.ended(outcome));
            toll.admit(
                    () -> router.transactions().write(transaction, client, done),
                    errors -> wait.accept(TransactionToll.canceled(errors)));
        }
    }

    @Override
    public void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
        transaction.reads().forEach(read -> checkItemCall(read.table()));
        if (isHeld()) {
            hold(() -> read(transaction, then));
            return;
        }
        Answer<ReadOutcome> answer = new Answer<>(then);
        DetachedWait<ReadOutcome> wait =
                new DetachedWait<>(answer, new ReadOutcome.Failed(Failures.NO_ANSWER_IN_TIME));
        if (ask(wait, answer)) {
            TransactionToll toll = TransactionToll.of(core, tolls, transaction);
            Client client = new TransactionClient(toll);
            Consumer<ReadOutcome> done = outcome -> wait.accept(toll.ended(outcome));
            toll.admit(
                    () -> router.transactions().read(transaction, client, done),
                    errors -> wait.accept(new ReadOutcome.Throttled(errors)));
        }
    }

    @Override
    public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
        checkAdminCall(request);
        if (isHeld()) {
            hold(() -> callAdmin(request, then));
            return;
        }
        Answer<AdminResponse> answer = new Answer<>(then);
        ControlPlaneCall call = new ControlPlaneCall(core, request, answer);
        if (ask(call, answer)) {
            call.start();
        }
    }

    @Override
    public void askEachNode(AdminRequest.ToEachNode request, Consumer<List<NodeAnswer>> then) {
        checkAdminCall(request);
        if (isHeld()) {
            hold(() -> askEachNode(request, then));
            return;
        }
        Answer<List<NodeAnswer>> answer = new Answer<>(then);
        NodePoll poll = new NodePoll(core, router.place().askedFor(request), answer);
        if (ask(poll, answer)) {
            poll.start(request);
        }
    }

    @Override
    public void runInternally(
            String accountId,
            Operation other,
            Consumer<OperationContext> start,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        if (isHeld()) {
            hold(() -> runInternally(accountId, other, start, answered, failed));
            return;
        }
        Answer<Runnable> answer = new Answer<>(Runnable::run);
        InternalRequest request =
                new InternalRequest(other, start, arrival.requester(), answer, answered, failed);
        if (ask(request, answer)) {
            mayHaveWritten |= !other.isReadOnly();
            Caller caller = new Caller(accountId, Caller.INTERNAL_KEY, region());
            core.agenda().next(() -> router.arrive(request, request, caller, arrivedAtMillis()));
        }
    }

    @Override
    public void answer(ApiResponse response) {
        if (isHeld()) {
            hold(() -> answer(response));
        } else if (!ended) {
            checkAllowed();
            end();
            long nanos = core.nowNanos() - arrival.times().arrivedNanos() - parkedNanos;
            for (int i = 0; i < foundCount(); i++) {
                RequestMetering.answered(core.meter(), found(i), operation(), response, nanos);
            }
            arrival.requester().answer(response);
        }
    }

    @Override
    void refuse(ApiError error) {
        if (!ended) {
            end();
            for (int i = 0; i < foundCount(); i++) {
                RequestMetering.failed(core.meter(), found(i), operation(), error);
            }
            arrival.requester().fail(error);
        }
    }

    private void end() {
        abandon();
        router.ended(this);
    }

    /** Nothing more is delivered to the operation, and nothing more done for it. */
    private void abandon() {
        ended = true;
        List.copyOf(open).forEach(Question::expire);
    }

    /** Returns false where it is too late to ask anything. */
    private boolean ask(Question question, Answer<?> answer) {
        if (ended) {
            return false;
        }
        if (!(question instanceof TableSearch)) {
            checkAllowed();
        }
        answer.question = question;
        open.add(question);
        if (arrival.times().deadlineNanos() - core.nowNanos() > 0) {
            return true;
        }
        question.expire();
        return false;
    }

    /** The deadline has passed. An operation that then has nothing left to wait for must end. */
    void expire() {
        if (open.isEmpty() && heldBack.isEmpty()) {
            refuse(
                    awaitsPolicy() && !mayHaveWritten
                            ? Failures.NO_POLICY
                            : Failures.NO_ANSWER_IN_TIME);
            return;
        }
        releaseHeldBack();
        List.copyOf(open).forEach(Question::expire);
    }

    /**
     * Runs a step of the operation; the first error it finds ends it. So does a mistake of this
     * program, which is thrown on to be reported: other requests are not touched by it.
     */
    @Override
    void step(Runnable step) {
        if (ended) {
            return;
        }
        try {
            step.run();
        } catch (ApiException e) {
            // Another table may have the name by now, for which the request is right.
            fail(restsOnDoubt && !mayHaveWritten ? Failures.NO_METADATA : e.error());
        } catch (RuntimeException e) {
            refuse(Failures.INTERNAL);
            throw e;
        }
    }

    private void gone(TableDescriptor table, Runnable failure) {
        core.directory().forget(table);
        heldBack.add(failure);
        startAgainIfPossible();
    }

    private void startAgainIfPossible() {
        if (heldBack.isEmpty() || ended) {
            return;
        }
        if (again || mayHaveWritten) {
            releaseHeldBack();
        } else if (open.size() == heldBack.size()) {
            abandon();
            router.startAgain(this);
        }
    }

    private void releaseHeldBack() {
        List<Runnable> released = List.copyOf(heldBack);
        heldBack.clear();
        released.forEach(Runnable::run);
    }

    /** Delivers one answer to the operation, after the current step. */
    private final class Answer<T> implements Consumer<T> {
        private final Consumer<T> then;
        private @Nullable Question question;

        Answer(Consumer<T> then) {
            this.then = then;
        }

        @Override
        public void accept(T value) {
            if (question != null) {
                open.remove(question);
            }
            if (!ended) {
                core.agenda().next(() -> step(() -> then.accept(value)));
                startAgainIfPossible();
            }
        }
    }

    /** This request as the client of a transaction. */
    private final class TransactionClient implements Client {
        private final TransactionToll toll;

        TransactionClient(TransactionToll toll) {
            this.toll = toll;
        }

        @Override
        public boolean waits() {
            return !ended && arrival.client().waits(core.nowNanos());
        }

        @Override
        public void call(
                TableId table,
                PlacementKey key,
                PartitionRequest<?> request,
                Consumer<Reply> then) {
            if (!waits()) {
                core.agenda().next(() -> then.accept(new Reply.Failed(Failures.GIVEN_UP, true)));
                return;
            }
            router.transactionCalls()
                    .callForClient(
                            table,
                            key,
                            request,
                            arrival.client(),
                            new RoutedTransactions.ClientReceiver() {
                                @Override
                                public void accept(Reply reply) {
                                    toll.note(table, key, reply);
                                    then.accept(reserved(reply));
                                }

                                @Override
                                public void overCap() {
                                    toll.overCap(table, key);
                                }
                            });
        }

        private Reply reserved(Reply reply) {
            if (reply instanceof Reply.Served(PartitionResponse.GotVersion got)
                    && !arrival.requester().reserve(got.sizeBytes())) {
                return new Reply.Failed(Overload.MEMORY.error(), true);
            }
            return reply;
        }
    }

    private final class ItemReceiver<R extends PartitionResponse.Served>
            implements RoutedCall.Receiver<R> {
        private final TableDescriptor table;
        private final PlacementKey key;
        private final boolean write;
        private final RequestTolls.Call toll;
        private final Answer<Outcome<R>> answer;

        ItemReceiver(
                TableDescriptor table,
                PlacementKey key,
                PartitionRequest<R> request,
                RequestTolls.Call toll,
                Answer<Outcome<R>> answer) {
            this.toll = toll;
            this.table = table;
            this.key = key;
            this.write = request instanceof PartitionRequest.Write;
            this.answer = answer;
        }

        @Override
        public void served(R response, PartitionRoute route) {
            ApiError throttled = toll.served(response);
            if (throttled != null) {
                failed(throttled, true);
                return;
            }
            if (response instanceof PartitionResponse.WithItems got
                    && !arrival.requester().reserve(got.sizeBytes())) {
                failed(Overload.MEMORY.error(), true);
                return;
            }
            mayHaveWritten |= write;

            if (response instanceof PartitionResponse.Conflict conflict) {
                router.transactions().met(table.id(), key, conflict);
            }
            answer.accept(new Outcome.Served<>(response));
        }

        @Override
        public void failed(ApiError error, boolean nothingDone) {
            toll.failed(error, nothingDone);
            mayHaveWritten |= !nothingDone;

            answer.accept(new Outcome.Failed<>(error, nothingDone));
        }

        @Override
        public void overCap() {
            toll.overCap();
        }

        @Override
        public void gone() {
            toll.failed(Failures.NO_SUCH_TABLE, true);
            RequestRun.this.gone(table, () -> failed(Failures.NO_SUCH_TABLE, true));
        }
    }

    private final class RangeReceiver implements RoutedCall.Receiver<ToRange> {
        private final TableDescriptor table;
        private final PartitionRequest.Range request;
        private final RequestTolls.Call toll;
        private final Answer<RangeOutcome> answer;

        RangeReceiver(
                TableDescriptor table,
                PartitionRequest.Range request,
                RequestTolls.Call toll,
                Answer<RangeOutcome> answer) {
            this.toll = toll;
            this.table = table;
            this.request = request;
            this.answer = answer;
        }

        @Override
        public void served(ToRange response, PartitionRoute route) {
            ApiError throttled = toll.served(response);
            if (throttled != null) {
                failed(throttled, true);
                return;
            }

            answer.accept(
                    switch (response) {
                        case PartitionResponse.Page page ->
                                page.items().isEmpty()
                                                || page.ranking().isPresent()
                                                || arrival.requester()
                                                        .reserve(page.evaluatedBytes())
                                        ? new RangeOutcome.Served(
                                                page, request.continueAt(route.range()))
                                        : new RangeOutcome.Failed(Overload.MEMORY.error());
                        case PartitionResponse.Refused(ApiError error, int _) ->
                                new RangeOutcome.Failed(error);
                    });
        }

        @Override
        public void failed(ApiError error, boolean nothingDone) {
            toll.failed(error, nothingDone);

            answer.accept(new RangeOutcome.Failed(error));
        }

        @Override
        public void overCap() {
            toll.overCap();
        }

        @Override
        public void gone() {
            toll.failed(Failures.NO_SUCH_TABLE, true);
            RequestRun.this.gone(table, () -> failed(Failures.NO_SUCH_TABLE, true));
        }
    }
}
