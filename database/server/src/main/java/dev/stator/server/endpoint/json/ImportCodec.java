package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.SseSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.TransferResponse;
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

/** ImportTable, and the description of an import. */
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
        Parts parts = new Parts();
        readMembers(in, true, member -> parts.read(member, in));
        in.endRequest();
        return parts.toRequest();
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
    private static final class Parts {
        private final Violations ofMembers = new Violations();
        private @Nullable BucketPath path;
        private @Nullable CreateTableRequest table;
        private @Nullable String token;
        private @Nullable Format format;
        private Compression compression = Compression.NONE;
        private @Nullable String delimiter;
        private List<String> headers = List.of();

        void read(String member, RequestReader in) {
            switch (member) {
                case "ClientToken" -> token = TransferMembers.token(in, ofMembers);
                case "S3BucketSource" -> {
                    TransferMembers source = new TransferMembers("s3BucketSource.", "S3KeyPrefix");
                    readMembers(in, false, name -> source.readOrSkip(name, in, ofMembers));
                    path = source.path(ofMembers);
                }
                case "InputFormat" -> format = FORMAT.check(in.string(), Format.CSV, ofMembers);
                case "InputCompressionType" ->
                        compression = COMPRESSION.check(in.string(), compression, ofMembers);
                case "InputFormatOptions" -> readMembers(in, false, name -> readOptions(name, in));
                case "TableCreationParameters" -> {
                    TableParts parts = new TableParts();
                    readMembers(in, false, name -> parts.read(name, in));
                    table = parts.toRequest(ofMembers);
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
                    TransferMembers.checkForm(
                            DELIMITER.matcher(delimiter).matches(),
                            delimiter,
                            CSV + ".delimiter",
                            DELIMITER.pattern(),
                            ofMembers);
                }
                case "HeaderList" -> {
                    headers = LegacyReader.strings(in);
                    ofMembers.checkCount(
                            headers, header -> header, CSV + ".headerList", HEADERS_MAX);
                    for (int i = 0; i < headers.size(); i++) {
                        String at = CSV + ".headerList." + (i + 1) + ".member";
                        TransferMembers.checkForm(
                                HEADER.matcher(headers.get(i)).matches(),
                                headers.get(i),
                                at,
                                HEADER.pattern(),
                                ofMembers);
                        new StringMember(at, 1, HEADER_LENGTH_MAX, false)
                                .check(headers.get(i), ofMembers);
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
            violations.addAll(ofMembers);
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
    private static final class TableParts {
        private final Violations ofMembers = new Violations();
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
                                KeySchemaReader.attributeDefinitions(in, TABLE + ".", ofMembers);
                case "KeySchema" ->
                        keySchema =
                                KeySchemaReader.keySchema(
                                        in, TABLE + ".keySchema", KEY_LENGTH_MAX, ofMembers);
                case "GlobalSecondaryIndexes" ->
                        indexes = IndexReader.global(in, IndexReader.Place.IMPORT, ofMembers);
                case "BillingMode" -> mode = BILLING_MODE.check(in.string(), ofMembers);
                case "SSESpecification" ->
                        sse = TableOptionsReader.sse(in, TABLE + ".sSESpecification", ofMembers);
                case "ProvisionedThroughput", "OnDemandThroughput" ->
                        throughput.read(member, TABLE + ".", in, ofMembers);
                case "VectorIndexes" ->
                        vectorIndexes =
                                VectorIndexCodec.indexes(in, TABLE + ".vectorIndexes", ofMembers);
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
            violations.addAll(ofMembers);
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
     * Writes the members that an import's summary and its description have, but for the common
     * ones.
     */
    static void writeSummary(TransferResponse response, JsonGenerator out) {
        ImportExportSpec spec = response.transfer().spec();
        out.writeStringProperty("ImportArn", response.arn());
        out.writeStringProperty("ImportStatus", response.transfer().outcome().status().name());
        out.writeStringProperty("InputFormat", spec.format().name());
        out.writeObjectPropertyStart("S3BucketSource");
        out.writeStringProperty("S3Bucket", spec.path().bucket());
        out.writeStringProperty(
                "S3BucketOwner",
                spec.path().owner().orElse(response.transfer().table().accountId()));
        StringsWriter.writeOptional("S3KeyPrefix", spec.path().prefix(), out);
        out.writeEndObject();
    }

    /** Writes the members that only the description of an import has. */
    static void write(TransferResponse response, ImportExportSpec.Import spec, JsonGenerator out) {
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
        ImportExport.Counts counts = response.transfer().outcome().counts();
        out.writeNumberProperty("ErrorCount", counts.errors());
        out.writeNumberProperty("ImportedItemCount", counts.items());
        out.writeNumberProperty("ProcessedItemCount", counts.items() + counts.errors());
        if (response.transfer().hasEnded()) {
            out.writeNumberProperty("ProcessedSizeBytes", counts.sizeBytes());
        }
    }
}
