package dev.stator.model.plot;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** A chart of values over time or over another quantity, as SVG. */
public final class Plot {
    private static final int WIDTH = 640;
    private static final int HEIGHT = 280;
    private static final int LEFT = 70;
    private static final int RIGHT = WIDTH - 20;
    private static final int TOP = 60;
    private static final int BOTTOM = HEIGHT - 40;
    private static final int TICKS_MAX = 6;
    private static final int LETTER_WIDTH = 7;

    /** The colours differ for readers who cannot tell red from green. */
    public enum Pen {
        OFFERED("stroke=\"#999\""),
        SERVED("stroke=\"#0072b2\" stroke-width=\"2\""),
        OTHER("stroke=\"#d55e00\" stroke-width=\"2\""),
        LIMIT("stroke=\"#000\" stroke-dasharray=\"4 4\"");

        private final String attributes;

        Pen(String attributes) {
            this.attributes = attributes;
        }
    }

    private record Line(String label, Pen pen, List<Double> places, List<Double> values) {}

    private record Shade(double fromSeconds, double toSeconds, String label) {}

    private final String title;
    private final String unit;
    private final String widthUnit;
    private final List<Shade> shades = new ArrayList<>();
    private final List<Line> lines = new ArrayList<>();
    private int widest = 1;
    private double highest = 1;

    /**
     * @param unit of the values
     */
    public Plot(String title, String unit) {
        this(title, unit, "seconds");
    }

    /**
     * @param widthUnit of the horizontal axis
     */
    public Plot(String title, String unit, String widthUnit) {
        this.widthUnit = escaped(widthUnit);
        this.title = escaped(title);
        this.unit = escaped(unit);
    }

    /** Adds a line with one value for each second. */
    public Plot line(String label, Pen pen, double[] values) {
        return line(
                label,
                pen,
                IntStream.range(0, values.length).mapToDouble(i -> i + 0.5).toArray(),
                values);
    }

    /** Adds a line with one value for each of these places on the horizontal axis. */
    public Plot line(String label, Pen pen, double[] places, double[] values) {
        lines.add(
                new Line(
                        label,
                        pen,
                        Arrays.stream(places).boxed().toList(),
                        Arrays.stream(values).boxed().toList()));
        widest = Math.max(widest, (int) Math.ceil(Arrays.stream(places).max().orElse(0)));
        highest = Math.max(highest, Arrays.stream(values).max().orElse(0));
        return this;
    }

    /** Adds a constant limit, as long as the lines so far. */
    public Plot limit(String label, double value) {
        double[] values = new double[widest];
        Arrays.fill(values, value);
        return line(label, Pen.LIMIT, values);
    }

    /** Shades a time behind the lines. */
    public Plot shade(double fromSeconds, double toSeconds) {
        return shade(fromSeconds, toSeconds, "");
    }

    /** Shades a time, and writes its name above it. */
    public Plot shade(double fromSeconds, double toSeconds, String label) {
        shades.add(new Shade(fromSeconds, toSeconds, label));
        return this;
    }

    /** Returns a text as it is written in SVG or HTML, also in a quoted attribute. */
    public static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    public String toSvg() {
        StringBuilder svg = new StringBuilder();
        add(
                svg,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\"",
                WIDTH,
                HEIGHT);
        add(svg, " viewBox=\"0 0 %d %d\"", WIDTH, HEIGHT);
        add(svg, " font-family=\"sans-serif\" font-size=\"12\"><title>%s</title>", title);
        add(svg, "<rect width=\"%d\" height=\"%d\" fill=\"#fff\"/>", WIDTH, HEIGHT);
        add(svg, "<text x=\"%d\" y=\"20\" font-weight=\"bold\">%s</text>", LEFT, title);
        for (Shade shade : shades) {
            int left = x(Math.min(shade.fromSeconds(), widest));
            int right = Math.max(left + 1, x(Math.min(shade.toSeconds(), widest)));
            add(
                    svg,
                    "<path d=\"M%d %dH%dV%dH%dz\" fill=\"#fdeedd\"/>",
                    left,
                    TOP,
                    right,
                    BOTTOM,
                    left);
            if (!shade.label().isEmpty()) {
                add(
                        svg,
                        "<text x=\"%d\" y=\"%d\">%s</text>",
                        left,
                        TOP - 3,
                        escaped(shade.label()));
            }
        }
        drawAxes(svg);
        int legendX = LEFT;
        for (Line line : lines) {
            StringBuilder points = new StringBuilder();
            for (int i = 0; i < line.values().size(); i++) {
                points.append(x(line.places().get(i)))
                        .append(',')
                        .append(y(line.values().get(i)))
                        .append(' ');
            }
            String pen = line.pen().attributes;
            add(svg, "<polyline fill=\"none\" %s points=\"%s\"/>", pen, points.toString().strip());
            add(svg, "<path d=\"M%d 38h20\" %s/>", legendX, pen);
            add(svg, "<text x=\"%d\" y=\"42\">%s</text>", legendX + 25, escaped(line.label()));
            legendX += 40 + LETTER_WIDTH * line.label().length();
        }
        add(svg, "%s", "</svg>");
        return svg.toString();
    }

    private void drawAxes(StringBuilder svg) {
        String label = "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>";
        for (long units = 0; units <= highest; units += step(highest)) {
            int y = y((double) units);
            add(svg, "<path d=\"M%d %dH%d\" stroke=\"#e4e4e4\"/>", LEFT, y, RIGHT);
            add(svg, label, LEFT - 5, y + 4, "end", String.format(Locale.ROOT, "%,d", units));
        }
        for (long place = 0; place <= widest; place += step(widest)) {
            add(svg, label, x((double) place), BOTTOM + 16, "middle", place);
        }
        add(svg, label, (LEFT + RIGHT) / 2, HEIGHT - 6, "middle", widthUnit);
        add(svg, "%s", "<g transform=\"rotate(-90)\">");
        add(svg, label + "</g>", -(TOP + BOTTOM) / 2, 12, "middle", unit);
    }

    /** Returns 1, 2 or 5 times a power of ten. */
    private static long step(double range) {
        for (long power = 1; ; power *= 10) {
            for (int digit : new int[] {1, 2, 5}) {
                if (range <= digit * power * TICKS_MAX) {
                    return digit * power;
                }
            }
        }
    }

    private int x(double place) {
        return (int) Math.round(LEFT + (RIGHT - LEFT) * place / widest);
    }

    private int y(double units) {
        return (int) Math.round(BOTTOM - (BOTTOM - TOP) * units / highest);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private static void add(StringBuilder svg, String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
