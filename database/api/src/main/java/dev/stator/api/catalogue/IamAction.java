package dev.stator.api.catalogue;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a policy allows or denies. The constants are the actions that no operation is named after.
 *
 * @param name with the prefix of its service, such as {@code dynamodb:GetItem}
 * @param needsAllow if not, only a Deny stops the action
 */
public record IamAction(String name, boolean needsAllow) {
    /**
     * Marks an operation that has no action of its own: each of its statements or members is
     * authorised by itself (developer guide, "Using IAM with DynamoDB transactions" and "IAM
     * security policies with PartiQL").
     */
    public static final IamAction OF_MEMBERS = new IamAction("");

    public static final IamAction CONDITION_CHECK_ITEM = dynamodb("ConditionCheckItem");
    public static final IamAction CREATE_TABLE_REPLICA = dynamodb("CreateTableReplica");
    public static final IamAction DELETE_TABLE_REPLICA = dynamodb("DeleteTableReplica");
    public static final IamAction DISASSOCIATE_TABLE_REPLICA = dynamodb("DisassociateTableReplica");
    public static final IamAction PARTIQL_SELECT = dynamodb("PartiQLSelect");
    public static final IamAction PARTIQL_INSERT = dynamodb("PartiQLInsert");
    public static final IamAction PARTIQL_UPDATE = dynamodb("PartiQLUpdate");
    public static final IamAction PARTIQL_DELETE = dynamodb("PartiQLDelete");

    public static final IamAction INVOKE_FUNCTION = lambda("InvokeFunction");
    public static final IamAction PUT_OBJECT = new IamAction("s3:PutObject");
    public static final IamAction GET_OBJECT = new IamAction("s3:GetObject");
    public static final IamAction LIST_BUCKET = new IamAction("s3:ListBucket");
    public static final IamAction SEND_MESSAGE = new IamAction("sqs:SendMessage");

    /**
     * The actions that a restore needs on its target, and that a new replica needs in its region
     * (developer guide, "Using IAM with backup and restore" and "Global tables security").
     */
    public static final List<IamAction> TO_FILL_TABLE =
            Stream.of(
                            "Scan",
                            "Query",
                            "UpdateItem",
                            "PutItem",
                            "GetItem",
                            "DeleteItem",
                            "BatchWriteItem")
                    .map(IamAction::dynamodb)
                    .toList();

    public static final IamAction DESCRIBE_THROTTLING = stator("DescribeThrottling");
    public static final IamAction START_SCRUB = stator("StartScrub");

    /** The actions above that the Service Authorization Reference does not list. */
    public static final List<IamAction> BEYOND_AWS =
            List.of(DISASSOCIATE_TABLE_REPLICA, DESCRIBE_THROTTLING, START_SCRUB);

    private IamAction(String name) {
        this(name, true);
    }

    /** Returns the same action, for a resource on which it needs no Allow. */
    public IamAction unlessDenied() {
        return new IamAction(name, false);
    }

    public boolean isOfMembers() {
        return name.isEmpty();
    }

    static IamAction dynamodb(String name) {
        return new IamAction("dynamodb:" + name);
    }

    static IamAction lambda(String name) {
        return new IamAction("lambda:" + name);
    }

    static IamAction sts(String name) {
        return new IamAction("sts:" + name);
    }

    static IamAction kms(String name) {
        return new IamAction("kms:" + name);
    }

    static IamAction stator(String name) {
        return new IamAction("stator:" + name);
    }
}
