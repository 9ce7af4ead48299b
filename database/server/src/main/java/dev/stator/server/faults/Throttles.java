package dev.stator.server.faults;

import dev.stator.api.catalogue.Trait;
import dev.stator.api.rules.Arns;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.Throughput;
import dev.stator.router.admission.ThrottlingErrors;
import dev.stator.router.operations.context.OperationContext;
import java.util.ArrayList;
import java.util.List;

/** Chooses among the throttling errors that DynamoDB could give for a table as it is. */
final class Throttles {
    private Throttles() {}

    /**
     * @param read the id of the table, or of the global index that is read
     */
    static ApiError ofRead(
            OperationContext context, TableDescriptor table, TableId read, Occasion.Draw draw) {
        return choose(context, table, read, Access.READ, draw);
    }

    /** A write can be throttled by a global index too. */
    static ApiError ofWrite(OperationContext context, TableDescriptor table, Occasion.Draw draw) {
        List<SecondaryIndex.Global> indexes = table.schema().globalSecondaryIndexes();
        TableId limited =
                indexes.isEmpty() || draw.random().nextBoolean()
                        ? table.id()
                        : indexes.get(draw.random().nextInt(indexes.size())).placement().id();
        return choose(context, table, limited, Access.WRITE, draw);
    }

    /** Returns the error of a write whose index cannot keep up. */
    static ApiError ofIndex(
            OperationContext context, TableDescriptor table, SecondaryIndex.Global index) {
        return ThrottlingErrors.of(
                table,
                arnOf(context, table),
                index.placement().id(),
                Access.WRITE,
                Limit.KEY_RANGE);
    }

    private static ApiError choose(
            OperationContext context,
            TableDescriptor table,
            TableId limited,
            Access access,
            Occasion.Draw draw) {
        TableSettings.Billing billing = table.settings().billing();
        Throughput throughput =
                table.schema().globalIndexes().stream()
                        .filter(index -> index.placement().id().equals(limited))
                        .map(SecondaryIndex.Global::throughput)
                        .findFirst()
                        .orElse(billing.throughput());
        List<Limit> limits = new ArrayList<>(List.of(Limit.KEY_RANGE));
        if (billing.mode() == BillingMode.PROVISIONED) {
            limits.add(Limit.PROVISIONED_THROUGHPUT);
        } else if (draw.isOrdered() && !context.operation().has(Trait.ENCLOSING)) {
            // By default boto3 does not retry it, and a cancellation has no reason with its
            // message.
            limits.add(Limit.ACCOUNT);
        }
        Long maximum = throughput.limits().units(access);
        if (billing.mode() != BillingMode.PROVISIONED && maximum != null && maximum > 0) {
            limits.add(Limit.MAX_ON_DEMAND);
        }
        Limit limit = limits.get(draw.random().nextInt(limits.size()));
        return ThrottlingErrors.of(table, arnOf(context, table), limited, access, limit);
    }

    private static String arnOf(OperationContext context, TableDescriptor table) {
        return Arns.arn(context.region(), table.accountId(), table.name());
    }
}
