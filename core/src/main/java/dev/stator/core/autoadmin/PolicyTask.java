package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminRequest.ChangePolicy;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableStatus;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changes or deletes the resource-based policy of a table (API reference, PutResourcePolicy,
 * DeleteResourcePolicy). It is in effect when it is written, whatever else goes on about the table.
 */
final class PolicyTask extends ClientTask {
    private static final String NO_POLICY = "NO_POLICY";

    private final ChangePolicy request;

    PolicyTask(Tenure tenure, ChangePolicy request, Consumer<AdminResponse> reply) {
        super(tenure, reply);
        this.request = request;
    }

    @Override
    public void start() {
        Optional<TableRecord> found = records().find(request.accountId(), request.tableName());
        if (found.isEmpty()) {
            fail(AdminErrors.notFound(request.tableName()));
            return;
        }
        TableRecord before = found.get();
        Optional<ApiError> refusal = refusal(before);
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        TablePolicy present = before.policy();
        String wanted = request.policy().orElse(null);
        boolean same = Objects.equals(present == null ? null : present.document(), wanted);
        if (same) {
            endUnchanged(answer(Optional.ofNullable(present).map(TablePolicy::revisionId)));
            return;
        }
        long now = tenure().wallMillis();
        TablePolicy policy =
                present == null
                        ? TablePolicy.first(request.policy().orElseThrow(), now)
                        : present.changedTo(wanted, now);
        Optional<String> told =
                wanted == null
                        ? TablePolicy.presentRevisionId(present)
                        : Optional.of(policy.revisionId());
        TableRecord after = before.withPolicy(policy);
        if (beginWriting()) {
            records().replace(before, after, commit -> committed(commit, after, answer(told)));
        }
    }

    @Override
    boolean takesEffectLater() {
        return false;
    }

    private AdminResponse answer(Optional<String> revisionId) {
        return new AdminResponse.Policy(request.policy(), revisionId);
    }

    private Optional<ApiError> refusal(TableRecord record) {
        Optional<String> present = TablePolicy.presentRevisionId(record.policy());
        Optional<String> expected = request.expectedRevisionId();
        boolean expectsNone = expected.equals(Optional.of(NO_POLICY));
        if (expected.isPresent()
                && !expected.equals(present)
                && !(expectsNone && present.isEmpty())) {
            return Optional.of(
                    AdminErrors.otherPolicy(request.tableName(), expected.get(), present));
        }
        return switch (record.status()) {
            case TableStatus.CREATING -> Optional.of(AdminErrors.beingCreated(request.tableName()));
            case TableStatus.DELETING -> Optional.of(AdminErrors.beingDeleted(request.tableName()));
            default -> Optional.empty();
        };
    }
}
