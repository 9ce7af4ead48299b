package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.GlobalSecondaryIndexUpdate;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads secondary indexes. */
final class IndexReader {
    private static final int LOCAL_KEY_LENGTH_MAX = 2;
    private static final int GLOBAL_KEY_LENGTH_MAX = 8;

    /**
     * The kinds of request that contain indexes. DynamoDB orders the violations differently in
     * each.
     */
    enum IndexParent {
        TABLE("localSecondaryIndexes", "globalSecondaryIndexes"),
        IMPORT("", "tableCreationParameters.globalSecondaryIndexes"),
        OVERRIDE("localSecondaryIndexOverride", "globalSecondaryIndexOverride");

        private final String local;
        private final String global;

        IndexParent(String local, String global) {
            this.local = local;
            this.global = global;
        }
    }

    private IndexReader() {}

    static List<LocalSecondaryIndex> local(
            RequestReader in, IndexParent parent, Violations violations) {
        List<LocalSecondaryIndex> indexes = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            String path = parent.local + "." + (indexes.size() + 1) + ".member";
            in.beginStructure(Position.VALUE);
            Members members = Members.read(in, parent, path, LOCAL_KEY_LENGTH_MAX, violations);
            indexes.add(
                    new LocalSecondaryIndex(
                            members.indexName, members.keySchema, members.projection));
        }
        return indexes;
    }

    static List<GlobalSecondaryIndex> global(
            RequestReader in, IndexParent parent, Violations violations) {
        List<GlobalSecondaryIndex> indexes = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            String path = parent.global + "." + (indexes.size() + 1) + ".member";
            in.beginStructure(Position.VALUE);
            indexes.add(globalMembers(in, parent, path, violations));
        }
        return indexes;
    }

    static List<GlobalSecondaryIndexUpdate> updates(RequestReader in, Violations violations) {
        List<GlobalSecondaryIndexUpdate> updates = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            String path = "globalSecondaryIndexUpdates." + (updates.size() + 1) + ".member";
            updates.add(update(in, path, violations));
        }
        return updates;
    }

    private static GlobalSecondaryIndexUpdate update(
            RequestReader in, String path, Violations violations) {
        GlobalSecondaryIndex create = null;
        GlobalSecondaryIndexUpdate.Update update = null;
        String delete = null;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Create" -> {
                    in.beginStructure(Position.MEMBER);
                    create = globalMembers(in, IndexParent.TABLE, path + ".create", violations);
                }
                case "Update" -> update = throughputUpdate(in, path + ".update", violations);
                case "Delete" -> delete = indexToDelete(in, path + ".delete", violations);
                default -> in.skip();
            }
        }
        return new GlobalSecondaryIndexUpdate(
                Optional.ofNullable(create),
                Optional.ofNullable(update),
                Optional.ofNullable(delete));
    }

    private static GlobalSecondaryIndexUpdate.Update throughputUpdate(
            RequestReader in, String path, Violations violations) {
        String indexName = null;
        ThroughputReader throughput = new ThroughputReader();
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("IndexName")) {
                indexName = in.string();
            } else if (!throughput.read(member, path + ".", in, violations)) {
                in.skip();
            }
        }
        MemberConstraints.INDEX_NAME.checkRequired(path, indexName, violations);
        return new GlobalSecondaryIndexUpdate.Update(
                indexName == null ? "" : indexName, throughput.settings());
    }

    static String indexToDelete(RequestReader in, String path, Violations violations) {
        String indexName = null;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("IndexName")) {
                indexName = in.string();
            } else {
                in.skip();
            }
        }
        MemberConstraints.INDEX_NAME.checkRequired(path, indexName, violations);
        return indexName == null ? "" : indexName;
    }

    private static GlobalSecondaryIndex globalMembers(
            RequestReader in, IndexParent parent, String path, Violations violations) {
        Members members = Members.read(in, parent, path, GLOBAL_KEY_LENGTH_MAX, violations);
        return new GlobalSecondaryIndex(
                members.indexName, members.keySchema, members.projection, members.throughput);
    }

    /**
     * The members of an index. A missing one is recorded as a violation, and replaced by a
     * placeholder.
     */
    private record Members(
            String indexName,
            List<KeySchemaElement> keySchema,
            IndexProjection projection,
            ThroughputSettings throughput) {

        static Members read(
                RequestReader in,
                IndexParent parent,
                String path,
                int keyLengthMax,
                Violations all) {
            Violations violations = parent == IndexParent.TABLE ? all : new Violations();
            String indexName = null;
            List<KeySchemaElement> keySchema = null;
            IndexProjection projection = null;
            ThroughputReader throughput = new ThroughputReader();
            String member;
            while ((member = in.nextMember()) != null) {
                switch (member) {
                    case "IndexName" -> indexName = in.string();
                    case "KeySchema" ->
                            keySchema =
                                    KeySchemaReader.keySchema(
                                            in, path + ".keySchema", keyLengthMax, violations);
                    case "Projection" ->
                            projection =
                                    KeySchemaReader.projection(
                                            in, path + ".projection", violations);
                    default -> {
                        if (!throughput.read(member, path + ".", in, violations)) {
                            in.skip();
                        }
                    }
                }
            }
            if (projection == null) {
                violations.addNull(path + ".projection");
            }
            MemberConstraints.INDEX_NAME.checkRequired(path, indexName, all);
            if (keySchema == null) {
                violations.addNull(path + ".keySchema");
            }
            if (parent != IndexParent.TABLE) {
                all.addAll(violations);
            }
            return new Members(
                    indexName == null ? "" : indexName,
                    keySchema == null ? List.of() : keySchema,
                    projection == null
                            ? new IndexProjection(Optional.empty(), Optional.empty())
                            : projection,
                    throughput.settings());
        }
    }
}
