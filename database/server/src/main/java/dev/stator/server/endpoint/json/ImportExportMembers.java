package dev.stator.server.endpoint.json;

import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.router.operations.backups.DescribeImportExportRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The members that the requests of exports and imports share. One for each request. */
final class ImportExportMembers {
    /**
     * DynamoDB does not bound the token. Stator does, because it stores the token in the record of
     * the import or export.
     */
    private static final StringMember TOKEN = new StringMember("clientToken", 0, 1024, false);

    private static final String TOKEN_FORM = "^[^\\$]+$";
    private static final String BUCKET_FORM = "^[a-z0-9A-Z]+[\\.\\-\\w]*[a-z0-9A-Z]+$";

    /** Matches the same as {@link #BUCKET_FORM}, in linear time. */
    private static final Pattern BUCKET = Pattern.compile("[a-z0-9A-Z][.\\-\\w]*[a-z0-9A-Z]");

    private static final Pattern OWNER = Pattern.compile("[0-9]{12}");
    private static final int BUCKET_LENGTH_MAX = 255;
    private static final int PREFIX_LENGTH_MAX = 1024;

    private final String parent;
    private final String prefixMember;
    private @Nullable String bucket;
    private @Nullable String owner;
    private @Nullable String prefix;

    /**
     * @param parent the path of the members in messages: empty, or with a dot at its end
     */
    ImportExportMembers(String parent, String prefixMember) {
        this.parent = parent;
        this.prefixMember = prefixMember;
    }

    static String token(RequestReader in, Violations violations) {
        String token = in.string();
        checkForm(
                !token.isEmpty() && token.indexOf('$') < 0,
                token,
                TOKEN.name(),
                TOKEN_FORM,
                violations);
        TOKEN.check(token, violations);
        return token;
    }

    static void checkForm(
            boolean matches, String value, String path, String form, Violations violations) {
        if (!matches) {
            violations.add(value, path, "Member must satisfy regular expression pattern: " + form);
        }
    }

    /** Reads a member of the bucket's path, or skips any other. */
    void readOrSkip(String member, RequestReader in, Violations violations) {
        if (member.equals("S3Bucket")) {
            String path = parent + "s3Bucket";
            bucket = in.string();
            checkForm(BUCKET.matcher(bucket).matches(), bucket, path, BUCKET_FORM, violations);
            new StringMember(path, 0, BUCKET_LENGTH_MAX, false).check(bucket, violations);
        } else if (member.equals("S3BucketOwner")) {
            owner = in.string();
            checkForm(
                    OWNER.matcher(owner).matches(),
                    owner,
                    parent + "s3BucketOwner",
                    OWNER.pattern(),
                    violations);
        } else if (member.equals(prefixMember)) {
            prefix = in.string();
            new StringMember(parent + UnbuiltShapes.lowerFirst(member), 0, PREFIX_LENGTH_MAX, false)
                    .check(prefix, violations);
        } else {
            in.skip();
        }
    }

    BucketPath path(Violations violations) {
        if (bucket == null) {
            violations.addNull(parent + "s3Bucket");
        }
        return new BucketPath(
                Objects.requireNonNullElse(bucket, ""),
                Optional.ofNullable(owner),
                Optional.ofNullable(prefix));
    }

    static DescribeImportExportRequest readDescribe(ImportExportSpec.Kind kind, RequestReader in) {
        String name = kind == ImportExportSpec.Kind.EXPORT ? "ExportArn" : "ImportArn";
        String arn = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals(name)) {
                arn = in.string();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        if (arn == null) {
            violations.addNull(UnbuiltShapes.lowerFirst(name));
        }
        violations.throwIfAny();
        return new DescribeImportExportRequest(kind, Objects.requireNonNull(arn));
    }
}
