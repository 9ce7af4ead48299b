package dev.stator.server.json;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.availability.AvailabilityReport;
import dev.stator.core.availability.Counts;
import dev.stator.core.availability.HistoryQuery;
import dev.stator.core.availability.Shares;
import dev.stator.core.availability.Silence;
import dev.stator.core.availability.Subject;
import dev.stator.core.availability.Tally;
import dev.stator.core.availability.Times;
import dev.stator.core.operations.api.AlarmsResponse;
import dev.stator.core.operations.api.AlarmsResponse.Raised;
import dev.stator.core.operations.api.AvailabilityResponse;
import dev.stator.core.operations.nodes.DescribeAvailabilityRequest;
import dev.stator.core.operations.nodes.ListAlarmsRequest;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.ThrottlingReason.Access;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JsonGenerator;

/** DescribeAvailability and ListAlarms. Times are seconds since 1970. */
final class WatchCodec {
    private static final int SUBJECTS_DEFAULT = 20;
    private static final int SUBJECTS_MAX = 1_000;
    private static final int ENDED_MAX = 1_000;
    private static final int MILLI_DIGITS = 3;
    private static final double MICROS_PER_MILLI = 1e3;

    private WatchCodec() {}

    static DescribeAvailabilityRequest readAvailability(RequestReader in) {
        OptionalLong from = OptionalLong.empty();
        OptionalLong to = OptionalLong.empty();
        OptionalInt step = OptionalInt.empty();
        Subject.Kind measure = Subject.Kind.SERVICE;
        String account = "";
        String name = "";
        String node = "";
        int subjects = SUBJECTS_DEFAULT;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "From" -> from = OptionalLong.of(in.longInteger());
                case "To" -> to = OptionalLong.of(Math.max(0, in.longInteger()));
                case "StepSeconds" -> step = OptionalInt.of(in.integer());
                case "Measure" -> measure = measure(in.string());
                case "Account" -> account = text(member, in);
                case "Name" -> name = text(member, in);
                case "Node" -> node = text(member, in);
                case "Subjects" -> subjects = in.integer();
                default -> in.skip();
            }
        }
        in.endRequest();
        if (subjects < 0 || subjects > SUBJECTS_MAX) {
            throw invalid("Subjects must be from 0 to " + SUBJECTS_MAX);
        }
        return new DescribeAvailabilityRequest(
                from, to, step, measure, account, name, node, subjects);
    }

    private static Subject.Kind measure(String word) {
        return switch (word) {
            case "SERVER" -> Subject.Kind.SERVICE;
            case "CANARY" -> Subject.Kind.CANARY;
            case "APPLICATION" -> Subject.Kind.APPLICATION;
            default -> throw invalid("Measure must be SERVER, CANARY or APPLICATION");
        };
    }

    private static String text(String member, RequestReader in) {
        String text = in.string();
        if (text.length() > Subject.NAME_LENGTH_MAX) {
            throw invalid(member + " has more than " + Subject.NAME_LENGTH_MAX + " characters");
        }
        return text;
    }

    private static ApiException invalid(String message) {
        return new ApiException(new ApiError.Validation(message));
    }

    static void write(AvailabilityResponse response, JsonGenerator out) {
        AvailabilityReport report = response.report();
        HistoryQuery query = report.query();
        Times silent = report.silent();
        out.writeNumberProperty("From", query.fromSecond());
        out.writeNumberProperty("To", query.toSecond());
        out.writeNumberProperty("StepSeconds", query.stepSeconds());
        out.writeNumberProperty("Objective", AvailabilityReport.OBJECTIVE);
        if (report.cutBeforeSecond() > query.fromSecond()) {
            out.writeNumberProperty("IncompleteBefore", report.cutBeforeSecond());
        }
        write(report.total(), out);
        writeSeconds("MeasuredSeconds", report.measuredMillis(), out);
        Shares outage = report.outage();
        long outageMillis = outage.millisWithin(0, Long.MAX_VALUE);
        writeSeconds("SilentSeconds", outageMillis, out);
        writeSeconds("LeaderlessSeconds", outageMillis - silent.millis(), out);
        writePoints(report, outage, out);
        out.writeArrayPropertyStart("Subjects");
        for (Map.Entry<Subject, Counts> each : report.worstSubjects(response.subjects())) {
            out.writeStartObject();
            out.writeStringProperty("Account", each.getKey().account());
            out.writeStringProperty("Name", each.getKey().name());
            write(each.getValue(), out);
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeArrayPropertyStart("Silences");
        for (Times.Range range : silent.ranges()) {
            out.writeStartObject();
            writeSeconds("From", range.fromMillis(), out);
            writeSeconds("To", range.toMillis(), out);
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeArrayPropertyStart("Nodes");
        report.nodes().stream()
                .sorted(Comparator.comparing(AvailabilityReport.Node::name))
                .forEach(node -> write(node, out));
        out.writeEndArray();
    }

    private static void writePoints(AvailabilityReport report, Shares silent, JsonGenerator out) {
        HistoryQuery query = report.query();
        Times partly = report.partlySilent();
        out.writeArrayPropertyStart("Points");
        for (int step = 0; step < query.points(); step++) {
            long second = query.fromSecond() + (long) step * query.stepSeconds();
            long fromMillis = TimeUnit.SECONDS.toMillis(second);
            long toMillis = TimeUnit.SECONDS.toMillis(second + query.stepSeconds());
            out.writeStartObject();
            out.writeNumberProperty("Time", second);
            write(report.point(step), out);
            writeSeconds("SilentSeconds", silent.millisWithin(fromMillis, toMillis), out);
            writeSeconds("PartlySilentSeconds", partly.millisWithin(fromMillis, toMillis), out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void write(AvailabilityReport.Node node, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Name", node.name());
        out.writeStringProperty("Answer", node.answer().name());
        out.writeBooleanProperty("Router", node.isRouter());
        out.writeBooleanProperty("Damaged", node.isDamaged());
        write(node.total(), out);
        writeSeconds("SilentSeconds", node.outages().millis(), out);
        out.writeArrayPropertyStart("Silences");
        for (Silence silence : node.silences()) {
            if (silence.cause().isOutage()) {
                out.writeStartObject();
                writeSeconds("From", silence.fromMillis(), out);
                writeSeconds("To", silence.toMillis(), out);
                out.writeStringProperty("Cause", silence.cause().name());
                out.writeEndObject();
            }
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    private static void write(Counts counts, JsonGenerator out) {
        write("Reads", counts.of(Access.READ), out);
        write("Writes", counts.of(Access.WRITE), out);
    }

    private static void write(String name, Tally tally, JsonGenerator out) {
        out.writeObjectPropertyStart(name);
        out.writeNumberProperty("Requests", tally.requests());
        out.writeNumberProperty("Failed", tally.failed());
        out.writeNumberProperty("Throttled", tally.throttled());
        if (tally.requests() > 0) {
            out.writeNumberProperty("Availability", tally.availability());
            out.writeNumberProperty("P50Millis", rounded(tally.percentileMillis(0.5)));
            out.writeNumberProperty("P99Millis", rounded(tally.percentileMillis(0.99)));
        }
        out.writeEndObject();
    }

    private static double rounded(double millis) {
        return Math.rint(millis * MICROS_PER_MILLI) / MICROS_PER_MILLI;
    }

    private static void writeSeconds(String name, long millis, JsonGenerator out) {
        out.writeName(name);
        out.writeNumber(
                BigDecimal.valueOf(millis, MILLI_DIGITS).stripTrailingZeros().toPlainString());
    }

    static ListAlarmsRequest readAlarms(RequestReader in) {
        in.beginRequest();
        while (in.nextMember() != null) {
            in.skip();
        }
        in.endRequest();
        return new ListAlarmsRequest();
    }

    static void write(AlarmsResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("Alarms");
        response.raised()
                .filter(each -> each.alarm().fires())
                .sorted(
                        Comparator.comparing((Raised each) -> each.alarm().severity())
                                .thenComparingLong(each -> each.alarm().sinceMillis()))
                .forEach(each -> write(each, out));
        out.writeEndArray();
        out.writeArrayPropertyStart("Ended");
        response.raised()
                .filter(each -> !each.alarm().fires())
                .sorted(Comparator.comparingLong(each -> -each.alarm().untilMillis()))
                .limit(ENDED_MAX)
                .forEach(each -> write(each, out));
        out.writeEndArray();
        out.writeArrayPropertyStart("Nodes");
        for (AlarmsResponse.Node node : response.nodes()) {
            out.writeStartObject();
            out.writeStringProperty("Name", node.name());
            out.writeStringProperty("Answer", node.answer().name());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void write(Raised raised, JsonGenerator out) {
        Alarm alarm = raised.alarm();
        out.writeStartObject();
        out.writeStringProperty("Name", alarm.name());
        out.writeStringProperty("Severity", alarm.severity().name());
        out.writeStringProperty("Subject", alarm.subject());
        out.writeStringProperty("Node", raised.nodes().getFirst());
        out.writeArrayPropertyStart("Nodes");
        raised.nodes().forEach(out::writeString);
        out.writeEndArray();
        out.writeNumberProperty("Since", TimeUnit.MILLISECONDS.toSeconds(alarm.sinceMillis()));
        if (!alarm.fires()) {
            out.writeNumberProperty("Until", TimeUnit.MILLISECONDS.toSeconds(alarm.untilMillis()));
        }
        out.writeStringProperty("Message", alarm.message());
        out.writeStringProperty("Page", alarm.page());
        out.writeEndObject();
    }
}
