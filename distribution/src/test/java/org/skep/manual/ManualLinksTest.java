package org.skep.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the relative links, images and anchors of the manual, the changelog and the READMEs. */
class ManualLinksTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path INDEX = ROOT.resolve("docs/README.md");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
    private static final Pattern LINK = Pattern.compile("\\]\\((?![a-z]+:)([^)\\s]+)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    /** A link's target. The anchor is empty if the link has none. */
    private record Link(Path file, String anchor) {}

    @Test
    void everyLinkHasATarget() throws IOException {
        List<Path> pages = new ArrayList<>(manualPages());
        pages.add(ROOT.resolve("README.md"));
        pages.add(ROOT.resolve("CHANGELOG.md"));
        pages.add(ROOT.resolve("CONTRIBUTING.md"));
        try (Stream<Path> examples = Files.list(ROOT.resolve("examples"))) {
            examples.map(dir -> dir.resolve("README.md")).filter(Files::exists).forEach(pages::add);
        }

        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (Link link : links(page)) {
                if (!exists(link)) {
                    broken.add(ROOT.relativize(page) + ": " + ROOT.relativize(link.file()) + "#" + link.anchor());
                }
            }
        }
        assertThat(broken).as("broken links").isEmpty();
    }

    @Test
    void indexLinksToEveryPage() throws IOException {
        List<Path> linked = links(INDEX).stream().map(Link::file).toList();

        assertThat(manualPages()).filteredOn(page -> !page.equals(INDEX)).isSubsetOf(linked);
    }

    private static List<Path> manualPages() throws IOException {
        try (Stream<Path> files = Files.walk(INDEX.getParent())) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    private static List<Link> links(Path page) throws IOException {
        String text = CODE_SPAN.matcher(withoutCodeBlocks(page)).replaceAll("");
        return LINK.matcher(text)
                .results()
                .map(match -> resolve(page, match.group(1)))
                .toList();
    }

    private static Link resolve(Path page, String target) {
        String[] parts = target.split("#", 2);
        Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return new Link(file.normalize(), parts.length == 2 ? parts[1] : "");
    }

    private static boolean exists(Link link) throws IOException {
        if (!Files.exists(link.file())) {
            return false;
        }
        return link.anchor().isEmpty() || anchors(link.file()).contains(link.anchor());
    }

    /** Follows GitHub: lower case, no punctuation, hyphens for spaces, and a number after a repeated heading. */
    private static List<String> anchors(Path page) throws IOException {
        Map<String, Integer> counts = new HashMap<>();
        List<String> anchors = new ArrayList<>();
        HEADING.matcher(withoutCodeBlocks(page)).results().forEach(heading -> {
            String title = heading.group(1).strip().toLowerCase(Locale.ROOT);
            String anchor = title.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
            int repeats = counts.merge(anchor, 1, Integer::sum) - 1;
            anchors.add(repeats == 0 ? anchor : anchor + "-" + repeats);
        });
        return anchors;
    }

    private static String withoutCodeBlocks(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }
}
