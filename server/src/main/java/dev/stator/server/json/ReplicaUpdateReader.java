package dev.stator.server.json;

import dev.stator.core.operations.api.ReplicaUpdate;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.server.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads what is to change about replicas of a table. Of their settings only whether there are any.
 */
final class ReplicaUpdateReader {
    private ReplicaUpdateReader() {}

    static List<ReplicaUpdate> read(RequestReader in, Violations violations) {
        List<ReplicaUpdate> updates = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            String path = "replicaUpdates." + (updates.size() + 1) + ".member";
            updates.add(update(in, path, violations));
        }
        return updates;
    }

    private static ReplicaUpdate update(RequestReader in, String path, Violations violations) {
        Optional<String> createIn = Optional.empty();
        Optional<ReplicaUpdate.Change> change = Optional.empty();
        Optional<String> deleteIn = Optional.empty();
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Create" -> {
                    createIn = action(in).region();
                    if (createIn.isEmpty()) {
                        throw ApiException.validation("One or more parameter values were invalid");
                    }
                }
                case "Update" -> {
                    Action action = action(in);
                    String region = required(action.region(), path + ".update", violations);
                    change = Optional.of(new ReplicaUpdate.Change(region, action.saysMore()));
                }
                case "Delete" -> {
                    Action action = action(in);
                    deleteIn = Optional.of(required(action.region(), path + ".delete", violations));
                }
                case "Disassociate" ->
                        throw ApiException.validation(
                                Messages.INVALID_PARAMETERS
                                        + "ReplicaUpdates.Disassociate is not supported by this server");
                default -> in.skip();
            }
        }
        return new ReplicaUpdate(createIn, change, deleteIn);
    }

    private static String required(Optional<String> region, String path, Violations violations) {
        if (region.isEmpty()) {
            violations.addNull(path + ".regionName");
        }
        return region.orElse("");
    }

    private record Action(Optional<String> region, boolean saysMore) {}

    private static Action action(RequestReader in) {
        @Nullable String region = null;
        boolean saysMore = false;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("RegionName")) {
                region = in.string();
            } else {
                saysMore = true;
                in.skip();
            }
        }
        return new Action(Optional.ofNullable(region), saysMore);
    }
}
