package dev.stator.protocol.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.capacity.ReadKind;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.admission.PartitionBuckets.Verdict;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PartitionBucketsTest {
    private static final long MILLI = 1_000_000;
    private static final PartitionRequest.Get GET =
            new PartitionRequest.Get(PlacementKey.FIRST, true, Optional.empty());
    private static final PartitionRequest.ReadVersion OF_TRANSACTION =
            new PartitionRequest.ReadVersion(PlacementKey.FIRST, Optional.empty());
    private static final ConsumedUnits ONE = ConsumedUnits.minimum(GET);

    private static Throttling caps(ThrottlingMode mode, long units) {
        return Throttling.of(
                mode,
                ThrottlingSetting.DEFAULT.withPartitionCaps(new ProvisionedThroughput(units, 1)));
    }

    @Test
    void anOverloadedReplicaServesItsCapWhateverTheSizes() {
        for (long seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long cap = random.nextLong(20, 1_000);
            Throttling throttling = caps(ThrottlingMode.PROVISIONED, cap);
            PartitionBuckets buckets =
                    new PartitionBuckets(throttling.setting().partitionCaps(), 0);
            double served = 0;
            for (long now = 0; now <= 10_000 * MILLI; now += MILLI / 2) {
                if (buckets.admit(throttling, GET, ONE, now) == Verdict.ADMIT) {
                    ConsumedUnits cost =
                            ConsumedUnits.ofRead(random.nextInt(40_000), ReadKind.STRONG);
                    buckets.settle(ONE, cost, now);
                    served += cost.units();
                }
            }
            // Ten seconds, the second that a full bucket holds, and the debt of one call.
            assertThat(served).as("seed %d", seed).isBetween(11.0 * cap - 1, 11.0 * cap + 10);
        }
    }

    @Test
    void aTransactionOverdrawsAndTheDebtIsReported() {
        Throttling throttling = caps(ThrottlingMode.PROVISIONED, 2);
        PartitionBuckets buckets = new PartitionBuckets(throttling.setting().partitionCaps(), 0);
        for (int i = 0; i < 5; i++) {
            assertThat(buckets.admit(throttling, OF_TRANSACTION, ONE, 0)).isEqualTo(Verdict.ADMIT);
        }
        assertThat(buckets.debtMillis(Access.READ, 0)).isEqualTo(1_500);
        assertThat(buckets.debtMillis(Access.WRITE, 0)).isZero();
        assertThat(buckets.admit(throttling, GET, ONE, 1_499 * MILLI)).isEqualTo(Verdict.THROTTLE);
        assertThat(buckets.admit(throttling, GET, ONE, 1_501 * MILLI)).isEqualTo(Verdict.ADMIT);
    }

    @Test
    void whatIsOnlyReportedLeavesNoDebt() {
        Throttling throttling = caps(ThrottlingMode.REPORT, 1);
        PartitionBuckets buckets = new PartitionBuckets(throttling.setting().partitionCaps(), 0);
        assertThat(buckets.admit(throttling, GET, ONE, 0)).isEqualTo(Verdict.ADMIT);
        assertThat(buckets.admit(throttling, GET, ONE, 0)).isEqualTo(Verdict.REPORT);
        assertThat(buckets.admit(throttling, OF_TRANSACTION, ONE, 0)).isEqualTo(Verdict.REPORT);
        assertThat(buckets.debtMillis(Access.READ, 0)).isZero();
    }

    @Test
    void aCallThatWasNotServedGetsItsUnitsBackAndANewCapAppliesAtOnce() {
        Throttling slow = caps(ThrottlingMode.PROVISIONED, 1);
        PartitionBuckets buckets = new PartitionBuckets(slow.setting().partitionCaps(), 0);
        buckets.admit(slow, GET, ONE, 0);
        buckets.settle(ONE, ConsumedUnits.FREE, 0);
        assertThat(buckets.admit(slow, OF_TRANSACTION, ONE, 0)).isEqualTo(Verdict.ADMIT);
        assertThat(buckets.debtMillis(Access.READ, 0)).isZero();

        buckets.admit(caps(ThrottlingMode.PROVISIONED, 100), OF_TRANSACTION, ONE, 0);
        assertThat(buckets.debtMillis(Access.READ, 0)).isEqualTo(10);
    }
}
