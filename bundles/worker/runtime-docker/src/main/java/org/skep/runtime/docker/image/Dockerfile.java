package org.skep.runtime.docker.image;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.file.TextLines;

/** The stages of a Dockerfile up to the target. The builder validates the file; this class only finds its inputs. */
final class Dockerfile {

    /** Marks the value of an expression that this class cannot evaluate. */
    private static final String UNKNOWN = "$";

    private static final Pattern BACKTICK_ESCAPE = Pattern.compile("(?im)^#\\s*escape\\s*=\\s*`");
    private static final Pattern WORD =
            Pattern.compile("(?:[^\\s\"'\\\\]|\\\\.?|\"(?:[^\"\\\\]|\\\\.)*+\"?|'[^']*+'?)++");
    private static final Pattern HEREDOC = Pattern.compile("\\d*<<(-?)[\"']?([^<\"']+)[\"']?");
    private static final Pattern ACCEPTS_HEREDOC = Pattern.compile("(?i)(ONBUILD\\s+)?(RUN|COPY|ADD)\\s");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?:(:?[-+?])([^${}]*))?})");
    private static final Pattern FROM_OPTION = Pattern.compile("(?i)(?:^--|^--mount=|,)from=([^,]+)");
    private static final Pattern IMAGE_NAME = Pattern.compile("[\\w./:@-]+");
    private static final Pattern FRONTEND = Pattern.compile("(?im)^(?:#|//)\\s*syntax\\s*=\\s*(\\S+)");
    private static final Pattern STANDARD_FRONTEND =
            Pattern.compile("(docker\\.io/)?docker/dockerfile(-upstream)?([:@].*)?");
    private static final Pattern URL = Pattern.compile("://|git@");
    private static final List<Pattern> BUILDKIT_FEATURES = List.of(
            Pattern.compile("^RUN (?:--\\S+\\s+)*?(--(?:mount|network|security))\\b"),
            Pattern.compile(
                    "^(?:COPY|ADD) (?:--\\S+\\s+)*?(--(?:link|parents|exclude|chmod|checksum|keep-git-dir|unpack))\\b"),
            Pattern.compile("(\\$\\{?(?:TARGET|BUILD)(?:PLATFORM|OS|ARCH|VARIANT))\\b"));

    /**
     * @param keyword in upper case
     * @param heredoc the operator and the word of a here-document, such as {@code <<EOF}
     */
    private record Instruction(int line, String keyword, String arguments, Optional<String> heredoc) {
        Optional<String> buildKitFeature() {
            return BUILDKIT_FEATURES.stream()
                    .map(feature -> feature.matcher(keyword + " " + arguments))
                    .filter(Matcher::find)
                    .map(found -> found.group(1))
                    .findFirst()
                    .or(() -> heredoc)
                    .map(feature -> line + ": " + feature);
        }

        List<String> words() {
            return split(arguments);
        }
    }

    private record Stage(String name, String base, List<Instruction> instructions) {}

    private final List<Stage> stages = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private final Set<String> images = new TreeSet<>();
    private boolean hasUnknownInput;
    private boolean hasUnknownImage;

    /** @param target empty for the last stage */
    Dockerfile(String text, String target, Map<String, String> args) {
        for (String prefix : List.of("BUILD", "TARGET")) {
            String architecture = System.getProperty("os.arch").replace("aarch64", "arm64");
            variables.put(prefix + "OS", "linux");
            variables.put(prefix + "ARCH", architecture);
            variables.put(prefix + "PLATFORM", "linux/" + architecture);
        }
        for (Instruction instruction : instructions(text)) {
            if (instruction.keyword().equals("FROM")) {
                addStage(instruction);
            } else if (!stages.isEmpty()) {
                stages.getLast().instructions().add(instruction);
            } else if (instruction.keyword().equals("ARG")) {
                instruction.words().forEach(word -> declare(word.split("=", 2), args));
            }
        }
        int last = findStage(target, stages.size()).orElse(stages.size() - 1);
        if (last >= 0) {
            visit(last, new HashSet<>());
        }
        stages.subList(last + 1, stages.size()).clear();
    }

    /**
     * Returns the images of all stages, because the classic builder also runs the stages that the target does not need.
     * Returns empty if a name cannot be evaluated, or if another frontend interprets the file.
     */
    static Optional<Set<String>> allImages(String text, Map<String, String> args) {
        // Only newer builders accept a space before the word of a here-document, so both readings count.
        return imagesOfAllStages(text, args)
                .flatMap(images -> imagesOfAllStages(text.replaceAll("(<<-?)[ \t]+", "$1"), args)
                        .map(others ->
                                Stream.concat(images.stream(), others.stream()).collect(Collectors.toSet())));
    }

    private static Optional<Set<String>> imagesOfAllStages(String text, Map<String, String> args) {
        Dockerfile file = new Dockerfile(text, "", args);
        Set<Integer> visited = new HashSet<>();
        for (int i = 0; i < file.stages.size(); i++) {
            file.visit(i, visited);
        }
        boolean standard = FRONTEND.matcher(header(text))
                .results()
                .allMatch(found -> STANDARD_FRONTEND.matcher(found.group(1)).matches());
        return standard && !file.hasUnknownImage && !file.stages.isEmpty()
                ? Optional.of(file.images)
                : Optional.empty();
    }

    /** Returns the images and named contexts that the target needs. */
    Set<String> images() {
        return images;
    }

    /** Whether the target downloads a file without a checksum, or needs an image whose name is not known. */
    boolean hasUnknownInput() {
        return hasUnknownInput || hasUnknownImage;
    }

    /** Returns the first feature that the classic builder lacks, with its line number, such as {@code 3: --mount}. */
    Optional<String> findBuildKitFeature() {
        return stages.stream()
                .flatMap(stage -> stage.instructions().stream())
                .flatMap(instruction -> instruction.buildKitFeature().stream())
                .findFirst();
    }

    /** Returns the leading comments, which hold the parser directives. */
    private static String header(String text) {
        return TextLines.stripByteOrderMark(text)
                .lines()
                .map(String::strip)
                .takeWhile(line -> line.startsWith("#") || line.startsWith("//"))
                .collect(Collectors.joining("\n"));
    }

    /** Splits at the white space outside of quotes. */
    private static List<String> split(CharSequence text) {
        return WORD.matcher(text).results().map(MatchResult::group).toList();
    }

    private static List<Instruction> instructions(String text) {
        String escape = BACKTICK_ESCAPE.matcher(header(text)).find() ? "`" : "\\";
        ListIterator<String> lines =
                TextLines.stripByteOrderMark(text).lines().toList().listIterator();
        List<Instruction> instructions = new ArrayList<>();
        StringBuilder joined = new StringBuilder();
        int firstLine = 0;
        while (lines.hasNext()) {
            String line = lines.next().stripTrailing();
            if (line.isEmpty() || line.strip().startsWith("#")) {
                continue;
            }
            firstLine = joined.isEmpty() ? lines.nextIndex() : firstLine;
            if (line.endsWith(escape)) {
                joined.append(line, 0, line.length() - 1);
            } else {
                instructions.add(
                        instruction(firstLine, joined.append(line).toString().strip(), lines));
                joined.setLength(0);
            }
        }
        if (!joined.isEmpty()) {
            instructions.add(instruction(firstLine, joined.toString().strip(), lines));
        }
        return instructions;
    }

    /** Consumes the lines of the instruction's here-documents. */
    private static Instruction instruction(int line, String text, Iterator<String> rest) {
        Optional<String> heredoc = Optional.empty();
        for (String word : ACCEPTS_HEREDOC.matcher(text).lookingAt() ? split(text) : List.<String>of()) {
            Matcher operator = HEREDOC.matcher(word);
            if (operator.matches()) {
                heredoc = Optional.of("<<" + operator.group(2));
                Pattern end =
                        Pattern.compile((operator.group(1).isEmpty() ? "" : "\t*") + Pattern.quote(operator.group(2)));
                boolean ended = false;
                while (!ended && rest.hasNext()) {
                    ended = end.matcher(rest.next()).matches();
                }
            }
        }
        String[] parts = text.split("\\s+", 2);
        return new Instruction(line, parts[0].toUpperCase(Locale.ROOT), parts.length > 1 ? parts[1] : "", heredoc);
    }

    private void declare(String[] nameAndDefault, Map<String, String> args) {
        String name = nameAndDefault[0];
        if (args.containsKey(name)) {
            variables.put(name, args.get(name));
        } else if (nameAndDefault.length > 1) {
            variables.put(name, expand(nameAndDefault[1]));
        }
    }

    private String expand(String word) {
        if (word.contains("'") && word.contains("$")) {
            return UNKNOWN;
        }
        return VARIABLE.matcher(word.replaceAll("[\"']", "")).replaceAll(variable -> {
            String name = variable.group(variable.group(1) == null ? 2 : 1);
            String value = variables.getOrDefault(name, "");
            String operator = Objects.toString(variable.group(3), "");
            boolean isSet = operator.startsWith(":") ? !value.isEmpty() : variables.containsKey(name);
            boolean usesOperand = operator.endsWith(isSet ? "+" : "-") && !value.contains(UNKNOWN);
            return Matcher.quoteReplacement(usesOperand ? variable.group(4) : value);
        });
    }

    private void addStage(Instruction from) {
        List<String> words =
                from.words().stream().filter(word -> !word.startsWith("--")).toList();
        stages.add(new Stage(
                words.size() > 2 ? words.get(2) : "",
                words.isEmpty() ? UNKNOWN : expand(words.get(0)),
                new ArrayList<>(List.of(from))));
    }

    private Optional<Integer> findStage(String name, int limit) {
        for (int i = 0; i < limit && !name.isEmpty(); i++) {
            if (stages.get(i).name().equalsIgnoreCase(name) || name.equals(Integer.toString(i))) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }

    private void visit(int index, Set<Integer> visited) {
        if (!visited.add(index)) {
            return;
        }
        Stage stage = stages.get(index);
        use(stage.base(), index, visited);
        for (Instruction instruction : stage.instructions()) {
            instruction.words().stream()
                    .skip(instruction.keyword().equals("ONBUILD") ? 1 : 0)
                    .takeWhile(word -> word.startsWith("--"))
                    .map(option -> option.replaceAll("[\"'\\\\]", ""))
                    .flatMap(option -> FROM_OPTION.matcher(option).results())
                    .forEach(from -> use(from.group(1), stages.size(), visited));
            String arguments = instruction.arguments();
            // A variable can hold a URL.
            hasUnknownInput |= instruction.keyword().equals("ADD")
                    && !arguments.contains("--checksum=")
                    && (URL.matcher(arguments).find() || arguments.matches("(--\\S+\\s+)*[\\[\"\\s]*\\$.*"));
        }
    }

    private void use(String name, int visibleStages, Set<Integer> visited) {
        Optional<Integer> stage = findStage(name, visibleStages);
        if (stage.isPresent()) {
            visit(stage.get(), visited);
        } else if (!IMAGE_NAME.matcher(name).matches()) {
            hasUnknownImage = true;
        } else if (!name.equals("scratch")) {
            images.add(name);
        }
    }
}
