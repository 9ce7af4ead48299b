package dev.stator.server.endpoint.json;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.ReplicaUpdate.Kind;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.TableName;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads UpdateTable's ReplicaUpdates, as one list of all their actions. */
final class ReplicaUpdateReader {
    private static final String MODE = "WAIT_FOR_REPLICATION";

    private final RequestReader in;
    private final SequencedMap<String, ReplicaOverrides.Reads> reads = new TreeMap<>();
    private @Nullable String region;
    private @Nullable String keyId;
    private @Nullable String tableClass;
    private @Nullable String mode;

    private ReplicaUpdateReader(RequestReader in) {
        this.in = in;
    }

    static List<ReplicaUpdate> read(RequestReader in, Violations violations) {
        List<ReplicaUpdate> updates = new ArrayList<>();
        in.beginList();
        for (int number = 1; in.nextElement(); number++) {
            int before = updates.size();
            in.beginStructure(Position.VALUE);
            String member;
            while ((member = in.nextMember()) != null) {
                switch (member) {
                    case "Create", "Update", "Delete", "Disassociate" -> {
                        String path =
                                "replicaUpdates."
                                        + number
                                        + ".member."
                                        + member.toLowerCase(Locale.ROOT);
                        updates.add(
                                new ReplicaUpdateReader(in)
                                        .action(
                                                Kind.valueOf(member.toUpperCase(Locale.ROOT)),
                                                path,
                                                violations));
                    }
                    default -> in.skip();
                }
            }
            if (updates.size() == before) {
                // DynamoDB refuses an element without an action like an empty update.
                updates.add(new ReplicaUpdate(Kind.UPDATE, ""));
            }
        }
        return updates;
    }

    private ReplicaUpdate action(Kind kind, String path, Violations violations) {
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "RegionName" -> region = in.string();
                case "KMSMasterKeyId" -> keyId = in.string();
                case "TableClassOverride" -> tableClass = in.string();
                case "DisassociationMode" -> mode = in.string();
                case "GlobalSecondaryIndexes" -> indexes();
                default ->
                        put(
                                ReplicaOverrides.OF_TABLE,
                                reads(
                                        member,
                                        reads.getOrDefault(
                                                ReplicaOverrides.OF_TABLE,
                                                ReplicaOverrides.Reads.NONE)));
            }
        }
        if (region == null && kind == Kind.CREATE) {
            throw ApiException.validation("One or more parameter values were invalid");
        } else if (region == null) {
            violations.addNull(path + ".regionName");
        }
        if (kind == Kind.DISASSOCIATE && !MODE.equals(mode)) {
            throw Refusal.invalid("DisassociationMode must be " + MODE);
        }
        TableClass known = MemberConstraints.TABLE_CLASS.find(tableClass).orElse(null);
        if (tableClass != null && known == null) {
            throw Refusal.invalid(
                    "TableClassOverride must be one of " + List.of(TableClass.values()));
        }
        return new ReplicaUpdate(
                kind, region == null ? "" : region, new ReplicaOverrides(keyId, known, reads));
    }

    /**
     * Reads the overrides of indexes. Like DynamoDB, it accepts any index that overrides nothing,
     * even an unknown one.
     */
    private void indexes() {
        in.beginList();
        while (in.nextElement()) {
            String name = "";
            ReplicaOverrides.Reads requested = ReplicaOverrides.Reads.NONE;
            in.beginStructure(Position.VALUE);
            String member;
            while ((member = in.nextMember()) != null) {
                if (member.equals("IndexName")) {
                    name = in.string();
                } else {
                    requested = reads(member, requested);
                }
            }
            if (!TableName.isValid(name)) {
                throw Refusal.invalid("A replica's GlobalSecondaryIndexes need a valid IndexName");
            }
            put(name, requested);
        }
    }

    private void put(String name, ReplicaOverrides.Reads requested) {
        if (!requested.equals(ReplicaOverrides.Reads.NONE)) {
            reads.put(name, requested);
        }
    }

    /** Adds the member if it is an override of reads, and else skips it. */
    private ReplicaOverrides.Reads reads(String member, ReplicaOverrides.Reads before) {
        return switch (member) {
            case "ProvisionedThroughputOverride" ->
                    new ReplicaOverrides.Reads(number("ReadCapacityUnits"), before.limit());
            case "OnDemandThroughputOverride" ->
                    new ReplicaOverrides.Reads(before.units(), number("MaxReadRequestUnits"));
            default -> {
                in.skip();
                yield before;
            }
        };
    }

    private @Nullable Long number(String name) {
        Long number = null;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals(name)) {
                number = in.longInteger();
            } else {
                in.skip();
            }
        }
        return number;
    }
}
