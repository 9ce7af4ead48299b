package dev.stator.server.endpoint.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ManualPageTest {
    private static String html(String markdown) {
        return ManualPage.html("use/page.md", markdown, List.of("", "operate/nodes")::contains);
    }

    @Test
    void headingsHaveTheAnchorsOfGitHub() {
        assertThat(html("# A < B\n## `stator admin` --now, *größer*_x?\n## Twice\n### Twice"))
                .contains(
                        "<title>A &lt; B",
                        "<h1 id=\"a--b\">",
                        "<h2 id=\"stator-admin---now-größer_x\">",
                        "<h2 id=\"twice\">",
                        "<h3 id=\"twice-1\">",
                        "<a href=\"#twice\">Twice</a>");
    }

    @Test
    void linksLeadToPagesOrNameAFileOfTheSourceCode() {
        assertThat(
                        html(
                                "[a](../operate/nodes.md#x) [b](../README.md) ![c](c.svg) [d](https://d.test/d.md) [`e`](../../HACKING.md#run) [f](../adr/)"))
                .contains(
                        "<a href=\"/console/manual/operate/nodes#x\">a</a>",
                        "<a href=\"/console/manual/\">b</a>",
                        "<img src=\"/console/manual/use/c.svg\"",
                        "<a href=\"https://d.test/d.md\">",
                        " <code>e</code> (HACKING.md in the source code) f (docs/adr/ in the source code)");
    }
}
