package dev.stator.router.operations.globaltables;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.api.rules.Refusal;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.AdmittedTerms;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteAnswer.Verdict;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaProgress.Term;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.operations.context.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a term of a remote region's replicator may send writes. This fences off copies of
 * the remote cluster.
 *
 * <p>The real region is the cluster that answers at its configured endpoint, so a new term is
 * confirmed there. If that call fails, a term is admitted only if it continues the known terms and
 * comes from a known site. It stays unconfirmed, and is checked again at its next call.
 */
final class TermAdmission {
    private static final int TERMS_MAX = 64;
    private static final int SITES_MAX = 32;
    private static final int SITE_LENGTH_MAX = 64;
    private static final AdmittedTerms NONE = new AdmittedTerms(List.of(), List.of(), false);

    private final OperationContext context;

    private final GlobalTable.Replica remote;
    private final RemoteCall.Introduce call;
    private final ConsumerTable.ItemKey key;

    TermAdmission(
            OperationContext context,
            TableDescriptor table,
            String fromRegion,
            RemoteCall.Introduce call) {
        this.context = context;

        this.call = call;
        remote = globalOf(table).replicaIn(fromRegion).orElseThrow();
        key = ProgressStore.admissionKey(call.target().toReplicaId(), remote.id());
    }

    void start() {
        if (context.featureLevel() < FeatureLevel.FAILBACK) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.FAILBACK));
        }
        if (call.terms().isEmpty()
                || call.terms().size() > TERMS_MAX
                || call.site().length() > SITE_LENGTH_MAX) {
            throw Refusal.invalid("The terms or the site are out of range");
        }
        ProgressStore.get(
                context,
                key,
                item ->
                        evaluate(
                                item.flatMap(it ->
                                                ProgressStore.decode(
                                                        it, DerivedCodec::readAdmittedTerms))
                                        .orElse(NONE)));
    }

    private void evaluate(AdmittedTerms known) {
        Term term = call.terms().getLast();
        boolean isKnown = !known.terms().isEmpty() && known.terms().getLast().id() == term.id();
        List<Term> latest =
                isKnown && term.saves() < known.terms().getLast().saves()
                        ? known.terms()
                        : call.terms();
        if (isKnown && known.isConfirmed()) {
            admit(known, new AdmittedTerms(latest, known.sites(), true));
            return;
        }
        CallerVerification.describe(
                context,
                remote.region(),
                call.target(),
                description -> confirm(known, description),
                error ->
                        ProgressStore.readState(
                                context,
                                call.target().toReplicaId(),
                                state -> {
                                    List<Term> polled =
                                            state.map(it -> it.remoteProgress().get(remote.id()))
                                                    .map(ReplicaProgress::terms)
                                                    .orElse(List.of());
                                    if (known.sites().contains(call.site())
                                            && continues(latest, known.terms())
                                            && continues(latest, polled)) {
                                        admit(
                                                known,
                                                new AdmittedTerms(latest, known.sites(), false));
                                    } else {
                                        context.fail(error);
                                    }
                                }));
    }

    private void confirm(AdmittedTerms known, RemoteAnswer.Description description) {
        List<Term> actual =
                description instanceof RemoteAnswer.Replica replica
                        ? replica.progress().terms()
                        : List.of();
        if (description instanceof RemoteAnswer.Left
                || description instanceof RemoteAnswer.Removed) {
            context.fail(new ApiError.ServiceUnavailable("The replicas are changing"));
        } else if (!continues(actual, call.terms())) {
            context.remoteRegions().noteDuplicate(remote.region());
            answer(Verdict.DUPLICATE, 0);
        } else if (actual.getLast().id() != call.terms().getLast().id()) {
            context.fail(new ApiError.ServiceUnavailable("A later term has begun"));
        } else if (!continues(actual, known.terms()) && !call.knowsRestore()) {
            ProgressStore.read(
                    context,
                    call.target().toReplicaId(),
                    own -> answer(Verdict.RESTORED, own.epoch()));
        } else {
            List<String> sites = new ArrayList<>(known.sites());
            sites.remove(call.site());
            sites.add(call.site());
            admit(
                    known,
                    new AdmittedTerms(
                            actual,
                            sites.subList(Math.max(0, sites.size() - SITES_MAX), sites.size()),
                            true));
        }
    }

    private static boolean continues(List<Term> terms, List<Term> earlier) {
        return ReplicaProgress.NONE
                .withTerms(terms)
                .continues(ReplicaProgress.NONE.withTerms(earlier));
    }

    /**
     * Stores the admitted terms by compare-and-set, so that a slow call cannot overwrite a newer
     * record.
     */
    private void admit(AdmittedTerms known, AdmittedTerms next) {
        ConsumerTable.RowWrite write =
                new ConsumerTable.RowWrite(
                        key,
                        "SET #state = :next",
                        "attribute_not_exists(#state) OR #state = :known",
                        Map.of(":next", encode(next), ":known", encode(known)));
        ProgressStore.table(context)
                .write(
                        write,
                        () -> answer(Verdict.ADMITTED, 0),
                        error ->
                                context.fail(
                                        error instanceof ApiError.ConditionalCheckFailed
                                                ? new ApiError.ServiceUnavailable(
                                                        "Another term has called meanwhile")
                                                : error));
    }

    private static AttributeValue encode(AdmittedTerms terms) {
        return ProgressStore.encode(writer -> DerivedCodec.writeAdmittedTerms(writer, terms));
    }

    private void answer(Verdict verdict, long epoch) {
        context.answer(new RemoteResponse(new RemoteAnswer.Admission(verdict, epoch)));
    }
}
