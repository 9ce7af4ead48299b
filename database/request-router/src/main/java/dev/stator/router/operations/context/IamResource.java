package dev.stator.router.operations.context;

import dev.stator.api.rules.Arns;
import dev.stator.protocol.streams.StreamName;
import java.util.Optional;

/**
 * A resource that a policy can name (Service Authorization Reference, the resource types of
 * DynamoDB). A table is its {@link TableReference}.
 */
public sealed interface IamResource
        permits TableReference,
                IamResource.SubResource,
                IamResource.Replica,
                IamResource.GlobalTable,
                IamResource.OfLambda,
                IamResource.Bucket,
                IamResource.Queue,
                IamResource.KmsKey,
                IamResource.Wildcard {
    /**
     * Returns the ARN that a policy has to match. The region of a request's own ARN is left out of
     * it, since several regions can name one table of this cluster.
     *
     * @param callerAccountId owns the resource unless the request has named another account
     */
    String toArn(String region, String callerAccountId);

    static IamResource of(StreamName stream) {
        return new SubResource(
                TableReference.named(stream.tableName()), Kind.STREAM, stream.label());
    }

    /** The types of resource whose ARN continues that of a table. */
    enum Kind {
        INDEX("/index/"),
        STREAM("/stream/"),
        BACKUP("/backup/"),
        EXPORT("/export/"),
        IMPORT("/import/");

        private final String infix;

        Kind(String infix) {
            this.infix = infix;
        }

        /** Returns the text between the table's ARN and the resource's name. */
        public String infix() {
            return infix;
        }
    }

    /** An index, stream, backup, export or import. A policy on the table does not cover it. */
    record SubResource(TableReference table, Kind kind, String name) implements IamResource {
        /** Returns the resource of an ARN that begins with that of the table, and the infix. */
        public static SubResource in(String arn, TableReference table, Kind kind) {
            return new SubResource(
                    table, kind, arn.substring(table.given().length() + kind.infix().length()));
        }

        @Override
        public String toArn(String region, String callerAccountId) {
            return table.toArn(region, callerAccountId) + kind.infix() + name;
        }
    }

    /** The caller's table in another region. A new one has no tags and no policy. */
    record Replica(String region, String name, boolean isNew) implements IamResource {
        @Override
        public String toArn(String callerRegion, String callerAccountId) {
            return Arns.arn(region, callerAccountId, name);
        }
    }

    /** A global table of version 2017.11.29. Its ARN has no region. */
    record GlobalTable(String name) implements IamResource {
        @Override
        public String toArn(String region, String callerAccountId) {
            return Arns.arnPrefix("dynamodb", region)
                    + ":"
                    + callerAccountId
                    + ":global-table/"
                    + name;
        }
    }

    /** A function or an event source mapping of the caller. */
    record OfLambda(String type, String name) implements IamResource {
        public static OfLambda function(String name) {
            return new OfLambda("function", name);
        }

        public static OfLambda mapping(String uuid) {
            return new OfLambda("event-source-mapping", uuid);
        }

        @Override
        public String toArn(String region, String callerAccountId) {
            return String.join(":", Arns.arn("lambda", region), callerAccountId, type, name);
        }
    }

    /** A bucket, or objects in it. */
    record Bucket(String name) implements IamResource {
        /** Returns all objects whose keys have a prefix. */
        public static Bucket objects(String bucket, String prefix) {
            return new Bucket(bucket + "/" + prefix + "*");
        }

        @Override
        public String toArn(String region, String callerAccountId) {
            return Arns.arnPrefix("s3", region) + "::" + name;
        }
    }

    /** A queue of SQS. The operator lists it by its ARN, whatever the caller's region is. */
    record Queue(String arn) implements IamResource {
        @Override
        public String toArn(String region, String callerAccountId) {
            return arn;
        }
    }

    /** A key of KMS. A policy names it by its own ARN, and never by an alias. */
    record KmsKey(String arn) implements IamResource {
        @Override
        public String toArn(String region, String callerAccountId) {
            return arn;
        }
    }

    /**
     * The resource of an action that is about no single one.
     *
     * @param tables what follows "table/" in its ARN; empty if it is an asterisk alone
     */
    record Wildcard(String tables) implements IamResource {
        public static final Wildcard ALL = new Wildcard("");

        /** The resource of ListTables. */
        public static final Wildcard TABLES = new Wildcard("*");

        /** Returns the resource for listing the streams or backups of one table, or of all. */
        public static Wildcard of(Optional<String> tableName, Kind kind) {
            return new Wildcard(tableName.orElse("*") + kind.infix() + "*");
        }

        @Override
        public String toArn(String region, String callerAccountId) {
            return tables.isEmpty() ? "*" : Arns.arn(region, callerAccountId, tables);
        }
    }
}
