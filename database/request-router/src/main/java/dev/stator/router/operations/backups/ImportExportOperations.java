package dev.stator.router.operations.backups;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.rules.Arns;
import dev.stator.api.rules.Refusal;
import dev.stator.api.rules.RestoredTables;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.ImportExportResponse;
import dev.stator.api.shapes.ListImportExportsResponse;
import dev.stator.model.Utf8;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.importexport.ImportExportSpec.Kind;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.protocol.tables.TableContents;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.tables.CreateTableOperation;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Begins, describes and lists exports and imports (API reference, ExportTableToPointInTime and
 * ImportTable). Only the job finds out whether the bucket is usable, as in DynamoDB.
 */
public final class ImportExportOperations {
    /** The parameters are kept for 90 days, in the memory of auto-admin. */
    static final int SPEC_BYTES_MAX = 32 << 10;

    /** Leaves space for the names of an export's files within the 1,024 bytes of a key. */
    static final int EXPORT_PREFIX_BYTES_MAX = 900;

    /** A page token repeats the last id this often, to reach the API's minimum length. */
    private static final int TOKEN_COPIES = 7;

    private static final int ID_DIGITS = 16;

    private ImportExportOperations() {}

    public static void export(ExportTableToPointInTimeRequest request, OperationContext context) {
        String name = ControlPlane.authorizeTable(context, request.tableArn());
        check(request.spec());
        BucketPath path = request.spec().path();
        context.authorize(
                IamAction.PUT_OBJECT,
                IamResource.Bucket.objects(path.bucket(), path.folder() + "AWSDynamoDB/"));
        if (Utf8.length(path.folder()) > EXPORT_PREFIX_BYTES_MAX) {
            throw Refusal.invalid(
                    "S3Prefix must have at most "
                            + EXPORT_PREFIX_BYTES_MAX
                            + " bytes with a final slash, so that the keys of the files fit");
        }
        ContinuousBackups.withTable(
                name,
                "Table not found: " + request.tableArn(),
                context,
                table -> {
                    if (table.settings().recovery() == null) {
                        context.fail(RestoredTables.notEnabled(name));
                        return;
                    }
                    var _ = request.spec().filter().bindTo(table.key());
                    TableDescriptor source =
                            table.header()
                                    .withSchema(TableSchema.of(table.key()))
                                    .withSettings(table.settings().withTags(new LinkedHashMap<>()));
                    start(
                            new AdminRequest.StartImportExport(
                                    source,
                                    context.region(),
                                    request.clientToken(),
                                    request.spec()),
                            context);
                });
    }

    public static void importTable(ImportTableRequest request, OperationContext context) {
        check(request.spec());
        TableDescriptor wanted = CreateTableOperation.wanted(request.table(), context);
        BucketPath path = request.spec().path();
        context.authorize(
                IamAction.LIST_BUCKET,
                new IamResource.Bucket(path.bucket()),
                RequestKeys.NONE.with(ConditionKey.S3_PREFIX, path.keyPrefix()));
        ImportExportSpec spec = authorizeObjects(request.spec(), context);
        start(
                new AdminRequest.StartImportExport(
                        wanted, context.region(), request.clientToken(), spec),
                context);
    }

    /**
     * A job reads with the server's rights, so the caller must be allowed all that it may find. If
     * the caller may only read the object whose key is the prefix, the job is confined to that.
     */
    private static ImportExportSpec authorizeObjects(
            ImportExportSpec.Import spec, OperationContext context) {
        BucketPath path = spec.path();
        IamResource.Bucket all = IamResource.Bucket.objects(path.bucket(), path.keyPrefix());
        IamResource.Bucket one = new IamResource.Bucket(path.bucket() + "/" + path.keyPrefix());
        if (context.featureLevel() >= FeatureLevel.OBJECT_IMPORTS
                && BucketPath.isPlainKey(path.keyPrefix())
                && context.wouldRefuse(IamAction.GET_OBJECT, all)
                && !context.wouldRefuse(IamAction.GET_OBJECT, one)) {
            context.authorize(IamAction.GET_OBJECT.unlessDenied(), all);
            context.authorize(IamAction.GET_OBJECT, one);
            return new ImportExportSpec.ObjectImport(spec);
        }
        context.authorize(IamAction.GET_OBJECT, all);
        return spec;
    }

    private static void check(ImportExportSpec spec) {
        if (!spec.path().isPlain()) {
            throw Refusal.invalid(
                    "The prefix must have no part '.' or '..', no backslash and no control character");
        }
        BinaryWriter encoded = new BinaryWriter();
        DerivedCodec.writeImportExportSpec(encoded, spec);
        if (encoded.size() > SPEC_BYTES_MAX) {
            throw Refusal.invalid(
                    (spec.kind() == Kind.EXPORT ? "FilterSpecification" : "HeaderList")
                            + " and the other parameters must have at most "
                            + SPEC_BYTES_MAX
                            + " bytes");
        }
    }

    private static void start(AdminRequest.StartImportExport request, OperationContext context) {
        ask(
                request,
                context,
                found -> context.answer(described(found.importExports().getFirst(), context)));
    }

    public static void describe(DescribeImportExportRequest request, OperationContext context) {
        boolean isExport = request.kind() == Kind.EXPORT;
        String arn = request.arn();
        int at = arn.lastIndexOf(resourceOf(request.kind()).infix());
        if (!arn.startsWith("arn:") || at < 0) {
            throw ApiException.validation(isExport ? "Invalid Export ARN" : "Invalid Import ARN");
        }
        TableReference table = TableReference.parse(arn.substring(0, at));
        IamResource.SubResource importExport =
                IamResource.SubResource.in(arn, table, resourceOf(request.kind()));
        context.authorize(importExport);
        table.checkAccount(context);
        ApiError notFound =
                isExport
                        ? new ApiError.ExportNotFound("Export not found: " + arn)
                        : new ApiError.ImportNotFound(
                                "Import not found: Import with arn: " + arn + " doesn't exist");
        ask(
                new AdminRequest.ListImportExports(
                        context.accountId(),
                        request.kind(),
                        Optional.of(table.name()),
                        Optional.of(importExport.name()),
                        Long.MAX_VALUE,
                        1),
                context,
                found -> {
                    if (found.importExports().isEmpty() || !table.isOfRegion(context)) {
                        context.fail(notFound);
                    } else {
                        context.answer(described(found.importExports().getFirst(), context));
                    }
                });
    }

    public static void list(ListImportExportsRequest request, OperationContext context) {
        Optional<String> tableName =
                request.tableArn().map(arn -> ControlPlane.authorizeTable(context, arn));
        if (tableName.isEmpty()) {
            context.authorize(IamResource.Wildcard.ALL);
        }
        long beforeId =
                request.nextToken().map(ImportExportOperations::idOf).orElse(Long.MAX_VALUE);
        ask(
                new AdminRequest.ListImportExports(
                        context.accountId(),
                        request.kind(),
                        tableName,
                        Optional.empty(),
                        beforeId,
                        request.limit()),
                context,
                found ->
                        context.answer(
                                new ListImportExportsResponse(
                                        request.kind(),
                                        found.importExports().stream()
                                                .map(each -> described(each, context))
                                                .toList(),
                                        found.more()
                                                ? Optional.of(
                                                        tokenOf(
                                                                found.importExports()
                                                                        .getLast()
                                                                        .id()))
                                                : Optional.empty())));
    }

    private static String tokenOf(long id) {
        return HexFormat.of().toHexDigits(id).repeat(TOKEN_COPIES);
    }

    private static long idOf(String token) {
        boolean isNumber =
                token.length() >= ID_DIGITS && token.chars().allMatch(HexFormat::isHexDigit);
        long id = isNumber ? HexFormat.fromHexDigitsToLong(token, 0, ID_DIGITS) : -1;
        if (id < 0 || !token.equals(tokenOf(id))) {
            throw ApiException.validation("Invalid NextToken");
        }
        return id;
    }

    private static IamResource.Kind resourceOf(Kind kind) {
        return kind == Kind.EXPORT ? IamResource.Kind.EXPORT : IamResource.Kind.IMPORT;
    }

    private static ImportExportResponse described(
            ImportExport importExport, OperationContext context) {
        TableDescriptor table = importExport.table();
        String tableArn = Arns.arn(context.region(), table.accountId(), table.name());
        return new ImportExportResponse(
                importExport,
                tableArn + resourceOf(importExport.spec().kind()).infix() + importExport.name(),
                TableDescriptions.at(context).describe(table, TableContents.NONE));
    }

    /**
     * Calls auto-admin. Below the feature level of imports and exports, a listing is empty instead
     * of failing.
     */
    private static void ask(
            AdminRequest request,
            OperationContext context,
            Consumer<AdminResponse.ImportExports> then) {
        context.callAdmin(
                request,
                response -> {
                    switch (response) {
                        case AdminResponse.ImportExports found -> then.accept(found);
                        case AdminResponse.Failed(ApiError error)
                                when request instanceof AdminRequest.ListImportExports
                                        && error.equals(FeatureLevel.NO_IMPORT_EXPORT_YET) ->
                                then.accept(new AdminResponse.ImportExports(List.of(), false));
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }
}
