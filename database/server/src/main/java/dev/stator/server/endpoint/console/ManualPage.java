package dev.stator.server.endpoint.console;

import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/** Turns a page of the manual from Markdown into HTML, with the anchors that GitHub gives it. */
final class ManualPage extends AbstractVisitor {
    private static final String ROOT = ConsoleSite.PATH + "/manual/";
    private static final String FOLDER = "/docs/";
    private static final List<Extension> EXTENSIONS = List.of(TablesExtension.create());
    private static final Pattern NOT_IN_ANCHOR = Pattern.compile("[^\\p{L}\\p{M}\\p{N}_ -]");

    /** The page's path in the repository, against which its links resolve. */
    private final URI source;

    private final Predicate<String> exists;
    private final Map<Heading, String> anchors = new LinkedHashMap<>();
    private final Map<String, Integer> anchorUses = new HashMap<>();

    private ManualPage(String file, Predicate<String> exists) {
        source = URI.create(FOLDER + file);
        this.exists = exists;
    }

    /**
     * @param file the page's path below {@code docs}
     * @param exists tests whether the server has a page or picture of such a path
     */
    static String html(String file, String markdown, Predicate<String> exists) {
        Node document = Parser.builder().extensions(EXTENSIONS).build().parse(markdown);
        ManualPage page = new ManualPage(file, exists);
        document.accept(page);
        return page.render(document);
    }

    private String render(Node document) {
        HtmlRenderer renderer =
                HtmlRenderer.builder()
                        .extensions(EXTENSIONS)
                        .attributeProviderFactory(_ ->
                                (node, _, attributes) -> {
                                    if (node instanceof Heading heading) {
                                        attributes.put("id", anchors.get(heading));
                                    }
                                })
                        .build();
        StringBuilder sections = new StringBuilder();
        anchors.forEach((heading, anchor) -> {
            if (heading.getLevel() == 2) {
                Link link = new Link("#" + anchor, null);
                link.appendChild(new Text(textOf(heading)));
                sections.append(renderer.render(link));
            }
        });
        String title =
                anchors.keySet().stream().findFirst().map(ManualPage::textOf).orElse("Manual");
        return """
        <!doctype html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>%s · Stator</title>
        <link rel="icon" href="/console/icon.svg">
        <link rel="stylesheet" href="/console/manual.css">
        </head>
        <body>
        <header><a href="/console/manual/">Stator manual</a> <a href="/console">Console</a></header>
        <main>
        %s</main>
        <nav aria-label="On this page">%s</nav>
        </body>
        </html>
        """
                .formatted(renderer.render(new Text(title)), renderer.render(document), sections);
    }

    @Override
    public void visit(Heading heading) {
        String words = textOf(heading).toLowerCase(Locale.ROOT);
        String anchor = NOT_IN_ANCHOR.matcher(words).replaceAll("").replace(' ', '-');
        int earlier = anchorUses.merge(anchor, 1, Integer::sum) - 1;
        anchors.put(heading, earlier == 0 ? anchor : anchor + "-" + earlier);
        visitChildren(heading);
    }

    @Override
    public void visit(Image image) {
        String path = source.resolve(image.getDestination()).toString();
        if (path.startsWith(FOLDER)) {
            image.setDestination(ROOT + path.substring(FOLDER.length()));
        }
    }

    @Override
    public void visit(Link link) {
        visitChildren(link);
        if (link.getDestination().matches("(#|\\w+:).*")) {
            return;
        }
        URI target = source.resolve(link.getDestination());
        String path = target.getPath();
        String name =
                path.startsWith(FOLDER)
                        ? path.substring(FOLDER.length()).replaceFirst("(README)?\\.md$", "")
                        : null;
        if (name != null && exists.test(name)) {
            String anchor = target.getRawFragment() == null ? "" : "#" + target.getRawFragment();
            link.setDestination(ROOT + name + anchor);
        } else {
            replaceWithPath(link, path.substring(1));
        }
    }

    /**
     * Replaces a link by text that names its target's path, since the server has no other files of
     * the repository.
     */
    private static void replaceWithPath(Link link, String path) {
        boolean isTextPath = textOf(link).equals(path);
        while (link.getFirstChild() != null) {
            link.insertBefore(link.getFirstChild());
        }
        link.insertBefore(new Text(" (" + (isTextPath ? "" : path + " ") + "in the source code)"));
        link.unlink();
    }

    private static String textOf(Node node) {
        StringBuilder text = new StringBuilder();
        for (Node child = node.getFirstChild(); child != null; child = child.getNext()) {
            text.append(
                    switch (child) {
                        case Text plain -> plain.getLiteral();
                        case Code code -> code.getLiteral();
                        default -> textOf(child);
                    });
        }
        return text.toString();
    }
}
