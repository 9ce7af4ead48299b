package dev.stator.tools.gameday;

import static dev.stator.model.plot.Plot.escaped;

import dev.stator.tools.gameday.TimelineEntry.Source;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The report of a game day: one page without scripts, which loads nothing. */
public final class HtmlReport {
    private static final String HEAD =
            """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>Stator game day</title>
            <style>
            body { font: 15px/1.45 system-ui, sans-serif; color: #1c2430; background: #fff; max-width: 1200px; margin: 0 auto; padding: 1rem 1.5rem 3rem }
            h2 { margin-top: 2.5rem; padding-top: 1rem; border-top: 1px solid #d5dae1 }
            a { color: #0061a0 }
            summary { cursor: pointer; font-weight: 600; margin: .5rem 0 }
            .rows { overflow-x: auto }
            table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
            th, td { text-align: left; vertical-align: top; padding: .3rem .7rem; border-bottom: 1px solid #e6e9ee }
            th { background: #f4f6f8 }
            td:first-child { white-space: nowrap }
            .met { color: #146c36; font-weight: 600 }
            .missed { color: #b3261e; font-weight: 600 }
            .note { color: #556070 }
            .verdict { font-size: 1.3rem }
            .marked { background: #fdeedd }
            .plots { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(480px, 100%), 1fr)); gap: 1rem; margin: 1rem 0 }
            .plots svg { width: 100%; height: auto }
            </style>
            <h1>Stator game day</h1>
            """;

    private static final String TERMS =
            "Time to detect runs from the fault to Stator's first report of it. Disruption is the time in which calls failed or took more than 0.5 s. Time to recover runs from the end of the fault until the cluster is healthy. Plots shade the time of the fault.";

    private final StringBuilder html = new StringBuilder(HEAD);

    private HtmlReport() {}

    public static String of(GameDayResult day) {
        HtmlReport report = new HtmlReport();
        report.addSummary(day);
        day.results().forEach(report::addScenario);
        return report.html.append("</html>\n").toString();
    }

    private void addSummary(GameDayResult day) {
        add("p", "verdict " + word(day.isMet()), day.verdict());
        add("p", "note", day.environment());
        beginTable(
                Stream.concat(
                                Stream.of("scenario", "verdict"),
                                ScenarioResult.COMMON_CHECKS.stream())
                        .toList());
        for (ScenarioResult result : day.results()) {
            html.append(
                    "<tr><td><a href=\"#%1$s\">%1$s</a></td>".formatted(result.scenario().label()));
            add("td", word(result.isMet()), word(result.isMet()));
            for (ObjectiveCheck check :
                    result.checks().subList(0, ScenarioResult.COMMON_CHECKS.size())) {
                add("td", check.isMet() ? "" : "missed", check.measured());
            }
            html.append("</tr>\n");
        }
        for (Scenario scenario : day.notRun()) {
            html.append("<tr>");
            add("td", "", scenario.label());
            add("td", "missed", "not run");
            html.append("</tr>\n");
        }
        endTable();
        add("p", "note", TERMS);
    }

    private void addScenario(ScenarioResult result) {
        html.append("<h2 id=\"%1$s\">%1$s: ".formatted(result.scenario().label()));
        add("span", word(result.isMet()), word(result.isMet()));
        html.append("</h2>\n");
        add("p", "", result.scenario().description());
        beginTable(List.of("check", "objective", "measured", "verdict"));
        for (ObjectiveCheck check : result.checks()) {
            html.append("<tr>");
            List.of(check.subject(), check.objective(), check.measured())
                    .forEach(text -> add("td", "", text));
            add("td", word(check.isMet()), word(check.isMet()));
            html.append("</tr>\n");
        }
        endTable();
        html.append("<div class=\"plots\">\n");
        result.plots().forEach(plot -> html.append(plot.toSvg()));
        html.append("</div>\n");
        Predicate<TimelineEntry> isDetection =
                entry -> result.milestones().detection().equals(Optional.of(entry));
        addTimeline(
                result.timeline().stream()
                        .filter(isDetection.or(entry -> entry.source() == Source.GAME))
                        .toList(),
                isDetection);
        html.append("<details>");
        add("summary", "", "All that Stator reported");
        addTimeline(result.timeline(), isDetection);
        html.append("</details>\n");
    }

    private void addTimeline(List<TimelineEntry> entries, Predicate<TimelineEntry> isDetection) {
        beginTable(List.of("time", "source", "what happened"));
        for (TimelineEntry entry : entries) {
            html.append(isDetection.test(entry) ? "<tr class=\"marked\">" : "<tr>");
            add("td", "", ObjectiveCheck.seconds(entry.millis()));
            add("td", "", entry.source().name().toLowerCase(Locale.ROOT));
            add("td", "", (isDetection.test(entry) ? "detected: " : "") + entry.text());
            html.append("</tr>\n");
        }
        endTable();
    }

    private void beginTable(List<String> headings) {
        html.append("<div class=\"rows\"><table><tr>");
        headings.forEach(heading -> add("th", "", heading));
        html.append("</tr>\n");
    }

    private void endTable() {
        html.append("</table></div>\n");
    }

    /** Appends an element and escapes its text. All text from a run passes through here. */
    private void add(String element, String classes, String text) {
        html.append(
                "<%1$s%2$s>%3$s</%1$s>"
                        .formatted(
                                element,
                                classes.isEmpty() ? "" : " class=\"" + classes + "\"",
                                escaped(text)));
    }

    private static String word(boolean isMet) {
        return isMet ? "met" : "missed";
    }
}
