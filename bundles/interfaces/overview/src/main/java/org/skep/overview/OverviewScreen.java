package org.skep.overview;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session.Screen;
import org.skep.overview.snapshot.ClusterSnapshot;
import org.skep.overview.snapshot.Problems;
import org.skep.overview.snapshot.SnapshotObject;

/** Lays out the output of {@code overview}. On a terminal, the tables share the rows of the screen. */
record OverviewScreen(
        ClusterSnapshot snapshot, List<SectionJson.Section> sections, Optional<Screen> screen, Instant now) {

    /** The header of {@code watch}, and the line of the cursor. */
    private static final int RESERVED_LINES = 3;

    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,18}Z");
    private static final int MIN_CELL_WIDTH = 12;
    private static final int COLUMN_GAP = 2;
    private static final String INDENT = "  ";

    private static final List<String> PROBLEM_HEADERS = List.of("PROBLEMS");

    private record Table(List<String> headers, List<List<String>> rows) {}

    Outcome render() {
        List<Table> tables = new ArrayList<>();
        tables.add(problems());
        sections.stream().filter(OverviewScreen::hasProblem).map(this::table).forEach(tables::add);
        tables.add(nodes());
        tables.add(services());
        sections.stream()
                .filter(section -> !hasProblem(section))
                .map(this::table)
                .forEach(tables::add);
        tables.removeIf(table -> table.rows().isEmpty());

        List<String> heading = Stream.of(headline(), snapshot.swarm().text("managerSummary"))
                .flatMap(this::wrap)
                .toList();
        List<Outcome> parts = new ArrayList<>(List.of(new Outcome.Text(heading)));
        int[] shown = shareRows(tables, heading.size());
        for (int i = 0; i < tables.size(); i++) {
            parts.add(Outcome.text(""));
            parts.add(outcome(tables.get(i), shown[i]));
        }
        return new Outcome.Several(parts, List.of());
    }

    private static boolean hasProblem(SectionJson.Section section) {
        return !section.content().problem().isEmpty();
    }

    private String headline() {
        SnapshotObject swarm = snapshot.swarm();
        if (swarm.text("quorumLost").equals("true")) {
            return "The quorum is lost. Run \"doctor\".";
        }
        int problems = problems().rows().size();
        // The problems of sections, such as alerts, mostly repeat the other problems.
        List<String> sentences = new ArrayList<>(
                problems > 0
                        ? List.of(Problems.headline(problems))
                        : sections.stream()
                                .filter(OverviewScreen::hasProblem)
                                .map(section -> section.content().problem())
                                .toList());
        long converging = snapshot.objects("services").stream()
                .filter(service -> service.object("status").text("kind").equals("moving"))
                .count();
        if (converging > 0) {
            sentences.add(converging + (converging == 1 ? " service is" : " services are") + " converging");
        }
        return sentences.isEmpty() ? "The swarm is healthy." : String.join(". ", sentences) + ".";
    }

    /** A section that has failed is a problem, because the section may have had a problem to report. */
    private Table problems() {
        Stream<String> ofSwarm = snapshot.swarm().objects("problems").stream().map(problem -> {
            String node = problem.object("node").text("name");
            String service = problem.text("service");
            String subject = !node.isEmpty() ? "Node " + node : service.isEmpty() ? "" : "Service " + service;
            String details =
                    problem.list("details").stream().map(String::valueOf).collect(Collectors.joining("; "));
            String remedy = problem.text("remedy");
            return (subject + " " + problem.text("summary")).strip()
                    + (details.isEmpty() ? "" : ": " + details)
                    + (remedy.isEmpty() ? "" : " (" + remedy + ")");
        });
        Stream<String> ofSections = sections.stream()
                .filter(section -> !section.error().isEmpty())
                .map(section -> "Cannot read " + section.title() + ": " + section.error());
        return new Table(
                PROBLEM_HEADERS,
                Stream.concat(ofSwarm, ofSections).map(List::of).toList());
    }

    private Table nodes() {
        return new Table(
                List.of("NODE", "STATUS", "AVAILABILITY", "MANAGER STATUS", "TASKS"),
                snapshot.objects("nodes").stream()
                        .sorted(Comparator.comparing(node -> node.text("state").equals("ready")))
                        .map(node -> List.of(
                                node.text("name"),
                                label(node),
                                node.text("availability"),
                                node.text("manager"),
                                node.text("running")))
                        .toList());
    }

    private Table services() {
        List<String> kinds = List.of("bad", "moving", "good", "idle");
        return new Table(
                List.of("SERVICE", "REPLICAS", "STATE", "IMAGE"),
                snapshot.objects("services").stream()
                        .sorted(Comparator.comparingInt(service ->
                                kinds.indexOf(service.object("status").text("kind"))))
                        .map(service -> List.of(
                                service.text("name"),
                                service.text("count"),
                                label(service),
                                service.text("image").replaceFirst("@sha256:.*", "")))
                        .toList());
    }

    private static String label(SnapshotObject object) {
        return object.object("status").text("label").toLowerCase(Locale.ROOT);
    }

    private Table table(SectionJson.Section section) {
        List<String> headers = section.content().columns().stream()
                .map(column -> column.toUpperCase(Locale.ROOT))
                .toList();
        return new Table(
                headers,
                section.content().rows().stream()
                        .filter(row -> !headers.isEmpty() && row.cells().size() >= headers.size())
                        .map(row -> row.cells().stream()
                                .map(cell -> withAges(cell.text()))
                                .toList())
                        .toList());
    }

    /** Shows past times as the dashboard does. */
    private String withAges(String text) {
        return TIME.matcher(text).replaceAll(time -> {
            try {
                Duration age = Duration.between(Instant.parse(time.group()), now);
                return age.isNegative() ? time.group() : describe(age);
            } catch (DateTimeParseException e) {
                return time.group();
            }
        });
    }

    private static String describe(Duration age) {
        if (age.toDays() > 0) {
            return age.toDays() + "d ago";
        }
        return age.toHours() > 0 ? age.toHours() + "h ago" : age.toMinutes() + "m ago";
    }

    /** Gives the tables one row at a time, in turn. Each table has at least one row, a header and a blank line. */
    private int[] shareRows(List<Table> tables, int headingLines) {
        int[] shown = new int[tables.size()];
        Arrays.fill(shown, 1);
        int free = screen.map(Screen::height).orElse(Integer.MAX_VALUE)
                - RESERVED_LINES
                - headingLines
                - 2 * shown.length
                - tables.stream().mapToInt(table -> lines(table, 0).size()).sum();
        for (int before = Integer.MAX_VALUE; free < before; ) {
            before = free;
            for (int i = 0; i < shown.length && free > 0; i++) {
                Table table = tables.get(i);
                if (shown[i] < table.rows().size() && lines(table, shown[i]).size() <= free) {
                    free -= lines(table, shown[i]++).size();
                }
            }
        }
        return shown;
    }

    /** The first header counts the rows that are omitted, so that the count needs no line. */
    private Outcome outcome(Table table, int shown) {
        List<List<String>> rows = IntStream.range(0, shown)
                .boxed()
                .flatMap(row -> lines(table, row).stream())
                .toList();
        List<String> headers = new ArrayList<>(table.headers());
        if (shown < table.rows().size()) {
            headers.set(0, headers.get(0) + " (" + shown + " of " + table.rows().size() + ")");
        }
        int[] widths = fit(headers, rows);
        List<Column<List<String>>> columns = IntStream.range(0, widths.length)
                .mapToObj(i -> Column.<List<String>>of(headers.get(i), "", row -> shorten(row.get(i), widths[i])))
                .toList();
        return Outcome.table(columns, rows, new ListOptions());
    }

    /** Returns the widths of the first columns that fit, so that each row takes one line. */
    private int[] fit(List<String> headers, List<List<String>> rows) {
        int width = screen.map(Screen::width).orElse(Integer.MAX_VALUE);
        int[] widths = IntStream.range(0, headers.size())
                .map(i -> Stream.concat(Stream.of(headers), rows.stream())
                        .mapToInt(row -> row.get(i).length())
                        .max()
                        .orElse(0))
                .toArray();
        IntUnaryOperator slack = i -> i == 0 && widths.length > 1
                ? 0
                : widths[i] - Math.max(MIN_CELL_WIDTH, headers.get(i).length());
        int count = widths.length;
        while (count > 0 && IntStream.of(widths).limit(count).sum() + COLUMN_GAP * (count - 1) > width) {
            int widest = IntStream.range(0, count)
                    .boxed()
                    .max(Comparator.comparingInt(slack::applyAsInt))
                    .orElseThrow();
            if (slack.applyAsInt(widest) > 0) {
                widths[widest]--;
            } else {
                count--;
            }
        }
        return Arrays.copyOf(widths, Math.max(1, count));
    }

    /** Returns the lines of a row. A problem is wrapped instead of shortened, because its cause is at its end. */
    private List<List<String>> lines(Table table, int index) {
        List<String> row = table.rows().get(index);
        if (!table.headers().equals(PROBLEM_HEADERS) || screen.isEmpty()) {
            return List.of(row);
        }
        int width = Math.max(MIN_CELL_WIDTH, screen.get().width() - INDENT.length());
        return Pattern.compile("\\S.{0," + (width - 1) + "}(?=\\s|$)|\\S{" + width + "}")
                .matcher(row.get(0))
                .results()
                .map(line -> List.of((line.start() == 0 ? "" : INDENT) + line.group()))
                .toList();
    }

    private static String shorten(String text, int width) {
        return text.length() <= width ? text : text.substring(0, width - 1) + "\u2026";
    }

    private Stream<String> wrap(String text) {
        return screen.filter(present -> text.length() > present.width()).isPresent()
                ? Stream.of(text.split("(?<=\\.) "))
                : Stream.of(text);
    }
}
