package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.ImportExportResponse;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.SseSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.importexport.ImportExportSpec.Compression;
import dev.stator.protocol.importexport.ImportExportSpec.Format;
import dev.stator.router.operations.backups.ImportTableRequest;
import dev.stator.router.operations.tables.CreateTableRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of ImportTable, and the description of an import. */
final class ImportCodec {
    private static final String TABLE = "tableCreationParameters";
    private static final String CSV = "inputFormatOptions.csv";
    private static final EnumMember<Format> FORMAT =
            new EnumMember<>("inputFormat", List.of(Format.values()));
    private static final EnumMember<Compression> COMPRESSION =
            new EnumMember<>("inputCompressionType", List.of(Compression.values()));
    private static final EnumMember<BillingMode> BILLING_MODE =
            new EnumMember<>(
                    TABLE + ".billingMode",
                    List.of(BillingMode.PROVISIONED, BillingMode.PAY_PER_REQUEST));
    private static final StringMember TABLE_NAME = new StringMember("tableName", 3, 255, true);
    private static final Pattern DELIMITER = Pattern.compile("[,;:|\\t ]");
    private static final Pattern HEADER = Pattern.compile("[\\x20-\\x21\\x23-\\x2B\\x2D-\\x7E]*");
    private static final int HEADER_LENGTH_MAX = 65_536;
    private static final int HEADERS_MAX = 255;
    private static final int KEY_LENGTH_MAX = 2;

    private ImportCodec() {}

    static ImportTableRequest read(RequestReader in) {
        Members members = new Members();
        readMembers(in, true, member -> members.read(member, in));
        in.endRequest();
        return members.toRequest();
    }

    static void readMembers(RequestReader in, boolean isRequest, Consumer<String> each) {
        if (isRequest) {
            in.beginRequest();
        } else {
            in.beginStructure(Position.MEMBER);
        }
        String member;
        while ((member = in.nextMember()) != null) {
            each.accept(member);
        }
    }

    /** The members that were read. */
    private static final class Members {
        private final Violations memberViolations = new Violations();
        private @Nullable BucketPath path;
        private @Nullable CreateTableRequest table;
        private @Nullable String token;
        private @Nullable Format format;
        private Compression compression = Compression.NONE;
        private @Nullable String delimiter;
        private List<String> headers = List.of();

        void read(String member, RequestReader in) {
            switch (member) {
                case "ClientToken" -> token = ImportExportMembers.token(in, memberViolations);
                case "S3BucketSource" -> {
                    ImportExportMembers source =
                            new ImportExportMembers("s3BucketSource.", "S3KeyPrefix");
                    readMembers(in, false, name -> source.readOrSkip(name, in, memberViolations));
                    path = source.path(memberViolations);
                }
                case "InputFormat" ->
                        format = FORMAT.check(in.string(), Format.CSV, memberViolations);
                case "InputCompressionType" ->
                        compression = COMPRESSION.check(in.string(), compression, memberViolations);
                case "InputFormatOptions" -> readMembers(in, false, name -> readOptions(name, in));
                case "TableCreationParameters" -> {
                    TableMembers members = new TableMembers();
                    readMembers(in, false, name -> members.read(name, in));
                    table = members.toRequest(memberViolations);
                }
                default -> in.skip();
            }
        }

        private void readOptions(String member, RequestReader in) {
            if (member.equals("Csv")) {
                readMembers(in, false, name -> readCsv(name, in));
            } else {
                in.skip();
            }
        }

        private void readCsv(String member, RequestReader in) {
            switch (member) {
                case "Delimiter" -> {
                    delimiter = in.string();
                    ImportExportMembers.checkForm(
                            DELIMITER.matcher(delimiter).matches(),
                            delimiter,
                            CSV + ".delimiter",
                            DELIMITER.pattern(),
                            memberViolations);
                }
                case "HeaderList" -> {
                    headers = LegacyReader.strings(in);
                    memberViolations.checkCount(
                            headers, header -> header, CSV + ".headerList", HEADERS_MAX);
                    for (int i = 0; i < headers.size(); i++) {
                        String at = CSV + ".headerList." + (i + 1) + ".member";
                        ImportExportMembers.checkForm(
                                HEADER.matcher(headers.get(i)).matches(),
                                headers.get(i),
                                at,
                                HEADER.pattern(),
                                memberViolations);
                        new StringMember(at, 1, HEADER_LENGTH_MAX, false)
                                .check(headers.get(i), memberViolations);
                    }
                }
                default -> in.skip();
            }
        }

        ImportTableRequest toRequest() {
            Violations violations = new Violations();
            if (path == null) {
                violations.addNull("s3BucketSource");
            }
            if (format == null) {
                violations.addNull("inputFormat");
            }
            if (table == null) {
                violations.addNull(TABLE);
            }
            violations.addAll(memberViolations);
            violations.throwIfAny();
            if (format != Format.CSV && (delimiter != null || !headers.isEmpty())) {
                throw ApiException.validation(
                        "Invalid Request: Unsupported InputFormatOptions for the given input format: "
                                + format);
            }
            return new ImportTableRequest(
                    Objects.requireNonNull(table),
                    Optional.ofNullable(token),
                    new ImportExportSpec.Import(
                            Objects.requireNonNull(path),
                            Objects.requireNonNull(format),
                            compression,
                            Optional.ofNullable(delimiter),
                            headers,
                            table.options().sse().flatMap(SseSpecification::kmsMasterKeyId)));
        }
    }

    /** The members of TableCreationParameters, which are some of those of CreateTable. */
    private static final class TableMembers {
        private final Violations memberViolations = new Violations();
        private final ThroughputReader throughput = new ThroughputReader();
        private @Nullable String name;
        private @Nullable List<AttributeDefinition> definitions;
        private @Nullable List<KeySchemaElement> keySchema;
        private @Nullable List<GlobalSecondaryIndex> indexes;
        private @Nullable List<VectorIndex> vectorIndexes;
        private @Nullable SseSpecification sse;
        private Optional<BillingMode> mode = Optional.empty();
        private final List<String> others = new ArrayList<>();

        void read(String member, RequestReader in) {
            switch (member) {
                case "TableName" -> name = in.string();
                case "AttributeDefinitions" ->
                        definitions =
                                KeySchemaReader.attributeDefinitions(
                                        in, TABLE + ".", memberViolations);
                case "KeySchema" ->
                        keySchema =
                                KeySchemaReader.keySchema(
                                        in, TABLE + ".keySchema", KEY_LENGTH_MAX, memberViolations);
                case "GlobalSecondaryIndexes" ->
                        indexes =
                                IndexReader.global(
                                        in, IndexReader.IndexParent.IMPORT, memberViolations);
                case "BillingMode" -> mode = BILLING_MODE.check(in.string(), memberViolations);
                case "SSESpecification" ->
                        sse =
                                TableOptionsReader.sse(
                                        in, TABLE + ".sSESpecification", memberViolations);
                case "ProvisionedThroughput", "OnDemandThroughput" ->
                        throughput.read(member, TABLE + ".", in, memberViolations);
                case "VectorIndexes" ->
                        vectorIndexes =
                                VectorIndexCodec.indexes(
                                        in, TABLE + ".vectorIndexes", memberViolations);
                case "LocalSecondaryIndexes" -> {
                    others.add(TABLE + "." + member);
                    in.skip();
                }
                default -> in.skip();
            }
        }

        CreateTableRequest toRequest(Violations violations) {
            TABLE_NAME.checkRequired(TABLE, name, violations);
            if (definitions == null) {
                violations.addNull(TABLE + ".attributeDefinitions");
            }
            if (keySchema == null) {
                violations.addNull(TABLE + ".keySchema");
            }
            violations.addAll(memberViolations);
            return new CreateTableRequest(
                    Objects.requireNonNullElse(name, ""),
                    Optional.ofNullable(definitions),
                    Optional.ofNullable(keySchema),
                    Optional.empty(),
                    Optional.ofNullable(indexes),
                    Optional.ofNullable(vectorIndexes),
                    mode,
                    throughput.settings(),
                    new TableOptions(
                            Optional.empty(), Optional.ofNullable(sse), Optional.empty(), Map.of()),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    others);
        }
    }

    /**
     * Writes the members that an import's summary and description share, except those that exports
     * have too.
     */
    static void writeSummary(ImportExportResponse response, JsonGenerator out) {
        ImportExportSpec spec = response.importExport().spec();
        out.writeStringProperty("ImportArn", response.arn());
        out.writeStringProperty("ImportStatus", response.importExport().outcome().status().name());
        out.writeStringProperty("InputFormat", spec.format().name());
        out.writeObjectPropertyStart("S3BucketSource");
        out.writeStringProperty("S3Bucket", spec.path().bucket());
        out.writeStringProperty(
                "S3BucketOwner",
                spec.path().owner().orElse(response.importExport().table().accountId()));
        StringsWriter.writeOptional("S3KeyPrefix", spec.path().prefix(), out);
        out.writeEndObject();
    }

    /** Writes the members that only the description of an import has. */
    static void write(
            ImportExportResponse response, ImportExportSpec.Import spec, JsonGenerator out) {
        writeSummary(response, out);
        out.writeStringProperty("InputCompressionType", spec.compression().name());
        if (spec.delimiter().isPresent() || !spec.headers().isEmpty()) {
            out.writeObjectPropertyStart("InputFormatOptions");
            out.writeObjectPropertyStart("Csv");
            StringsWriter.writeOptional("Delimiter", spec.delimiter(), out);
            if (!spec.headers().isEmpty()) {
                StringsWriter.write("HeaderList", spec.headers(), out);
            }
            out.writeEndObject();
            out.writeEndObject();
        }
        TableDescriptionWriter.writeCreationParameters(response.table(), spec.tableKeyId(), out);
        ImportExport.Counts counts = response.importExport().outcome().counts();
        out.writeNumberProperty("ErrorCount", counts.errors());
        out.writeNumberProperty("ImportedItemCount", counts.items());
        out.writeNumberProperty("ProcessedItemCount", counts.items() + counts.errors());
        if (response.importExport().hasEnded()) {
            out.writeNumberProperty("ProcessedSizeBytes", counts.sizeBytes());
        }
    }
}
