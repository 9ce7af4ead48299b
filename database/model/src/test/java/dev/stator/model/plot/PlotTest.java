package dev.stator.model.plot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.plot.Plot.Pen;
import org.junit.jupiter.api.Test;

class PlotTest {
    @Test
    void linesAndShadesAreScaledToTheAxes() {
        String svg =
                new Plot("Title", "units")
                        .line("served", Pen.SERVED, new double[] {0, 2_000})
                        .shade(1, 5)
                        .toSvg();

        assertThat(svg).contains("points=\"208,240 483,60\"", ">2,000<", ">served<", ">units<");
        assertThat(svg).contains("M345 60H620V240H345z");
    }

    @Test
    void zerosLieOnTheAxis() {
        assertThat(new Plot("Title", "units").line("none", Pen.SERVED, new double[2]).toSvg())
                .contains("points=\"208,240 483,240\"");
    }

    @Test
    void wordsStayText() {
        String svg = new Plot("<a>", "<b>").line("<c> & \"%s\"", Pen.LIMIT, new double[1]).toSvg();

        assertThat(svg)
                .doesNotContain("<a>", "<b>", "<c>")
                .contains("&lt;a&gt;", "&lt;b&gt;", "&lt;c&gt; &amp; &quot;%s&quot;");
    }
}
