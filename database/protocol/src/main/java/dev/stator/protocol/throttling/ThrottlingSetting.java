package dev.stator.protocol.throttling;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.encoding.Fields;
import java.util.Collections;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * What operators have set with {@code stator admin throttling}. It is an item of the system group,
 * which auto-admin sends to every node.
 *
 * @param version rises with every change; zero until the first
 * @param mode empty where the configuration of each node decides
 * @param partitionCaps the units a second that one replica serves
 * @param burstSeconds for how many seconds a table keeps its unused capacity
 * @param doublingSeconds the time in which the capacity of an on-demand table doubles at most
 * @param quotas of the accounts that have none of their own
 */
public record ThrottlingSetting(
        long version,
        Optional<ThrottlingMode> mode,
        ProvisionedThroughput partitionCaps,
        int burstSeconds,
        int doublingSeconds,
        Quotas quotas,
        SequencedMap<String, Quotas> accountQuotas) {
    /** DynamoDB's values. */
    public static final ThrottlingSetting DEFAULT =
            new ThrottlingSetting(
                    0,
                    Optional.empty(),
                    new ProvisionedThroughput(3_000, 1_000),
                    300,
                    1_800,
                    Quotas.DEFAULT,
                    new TreeMap<>());

    private static final int FORM = 1;

    public ThrottlingSetting {
        accountQuotas = Collections.unmodifiableSortedMap(new TreeMap<>(accountQuotas));
    }

    /** Returns the form in which the system group stores it. */
    public Bytes encode() {
        BinaryWriter out = new BinaryWriter();
        out.writeByte(FORM);
        ThrottlingFields.write(out, this);
        return out.toBytes();
    }

    /** Reads what {@link #encode} wrote. */
    public static ThrottlingSetting decode(Bytes bytes) {
        BinaryReader in = new BinaryReader(bytes);
        int form = in.readByte();
        if (form != FORM) {
            throw Fields.unknown("form of the setting of throttling", form);
        }
        ThrottlingSetting setting = ThrottlingFields.readSetting(in);
        in.expectEnd();
        return setting;
    }

    public Quotas quotasOf(String accountId) {
        return accountQuotas.getOrDefault(accountId, quotas);
    }

    public ThrottlingSetting withPartitionCaps(ProvisionedThroughput caps) {
        return new ThrottlingSetting(
                version, mode, caps, burstSeconds, doublingSeconds, quotas, accountQuotas);
    }

    public ThrottlingSetting withBurstSeconds(int seconds) {
        return new ThrottlingSetting(
                version, mode, partitionCaps, seconds, doublingSeconds, quotas, accountQuotas);
    }
}
