package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ImportExportResponse;
import dev.stator.api.shapes.ListImportExportsResponse;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.router.operations.backups.ListImportExportsRequest;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;

/**
 * Reads and writes the JSON of ListExports and ListImports, and what the descriptions of exports
 * and imports share.
 */
final class ImportExportCodec {
    private static final int PAGE_MAX = 25;
    private static final Pattern IMPORT_TOKEN = Pattern.compile("[0-9a-f]+");
    private static final int TOKEN_GROUP = 16;
    private static final StringMember IMPORT_TOKEN_LENGTH =
            new StringMember("nextToken", 112, 1024, false);
    private static final StringMember TABLE_ARN = new StringMember("tableArn", 1, 1024, false);

    private ImportExportCodec() {}

    static ListImportExportsRequest readList(ImportExportSpec.Kind kind, RequestReader in) {
        String limitName = kind == ImportExportSpec.Kind.EXPORT ? "MaxResults" : "PageSize";
        String tableArn = null;
        String token = null;
        int limit = PAGE_MAX;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("TableArn")) {
                tableArn = in.string();
            } else if (member.equals("NextToken")) {
                token = in.string();
            } else if (member.equals(limitName)) {
                limit = in.integer();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        TABLE_ARN.check(tableArn, violations);
        new NumberMember(UnbuiltShapes.lowerFirst(limitName), 1, PAGE_MAX).check(limit, violations);
        if (token != null && kind == ImportExportSpec.Kind.IMPORT) {
            boolean matches =
                    token.length() % TOKEN_GROUP == 0 && IMPORT_TOKEN.matcher(token).matches();
            ImportExportMembers.checkForm(
                    matches, token, "nextToken", "([0-9a-f]{16})+", violations);
            IMPORT_TOKEN_LENGTH.check(token, violations);
        }
        violations.throwIfAny();
        return new ListImportExportsRequest(
                kind, Optional.ofNullable(tableArn), Optional.ofNullable(token), limit);
    }

    static void write(ListImportExportsResponse response, JsonGenerator out) {
        boolean isExport = response.kind() == ImportExportSpec.Kind.EXPORT;
        out.writeArrayPropertyStart(isExport ? "ExportSummaries" : "ImportSummaryList");
        for (ImportExportResponse each : response.importExports()) {
            out.writeStartObject();
            if (isExport) {
                ExportCodec.writeSummary(each, out);
            } else {
                ImportCodec.writeSummary(each, out);
                writeTableAndTimes(each, out);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
        StringsWriter.writeOptional("NextToken", response.nextToken(), out);
    }

    private static void beginImport(
            ImportExportResponse response, ImportExportSpec.Import spec, JsonGenerator out) {
        out.writeObjectPropertyStart("ImportTableDescription");
        ImportCodec.write(response, spec, out);
    }

    static void write(ImportExportResponse response, JsonGenerator out) {
        ImportExport importExport = response.importExport();
        switch (importExport.spec()) {
            case ImportExportSpec.Export export -> {
                out.writeObjectPropertyStart("ExportDescription");
                ExportCodec.write(response, export, out);
            }
            case ImportExportSpec.Import load -> beginImport(response, load, out);
            case ImportExportSpec.ObjectImport(var load) -> beginImport(response, load, out);
        }
        out.writeStringProperty("ClientToken", importExport.clientToken());
        StringsWriter.writeOptional("TableId", response.table().tableId(), out);
        writeTableAndTimes(response, out);
        importExport
                .outcome()
                .failure()
                .ifPresent(failure -> {
                    out.writeStringProperty("FailureCode", failure.code());
                    out.writeStringProperty("FailureMessage", failure.message());
                });
        out.writeEndObject();
    }

    private static void writeTableAndTimes(ImportExportResponse response, JsonGenerator out) {
        ImportExport importExport = response.importExport();
        StringsWriter.writeOptional("TableArn", response.table().tableArn(), out);
        StringsWriter.writeTime("StartTime", importExport.startedMillis(), out);
        if (importExport.hasEnded()) {
            StringsWriter.writeTime("EndTime", importExport.outcome().endedMillis(), out);
        }
    }
}
