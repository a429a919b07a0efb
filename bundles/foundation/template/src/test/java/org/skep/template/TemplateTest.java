package org.skep.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.api.SkepException;

class TemplateTest {

    private static final Function<String, String> LABEL = key -> "label-" + key;

    private static Map<String, Object> data() {
        Map<String, Object> data = new HashMap<>();
        data.put("Name", "web");
        data.put("Empty", "");
        data.put("Nothing", null);
        data.put("Replicas", 3L);
        data.put("Ratio", 0.5);
        data.put("Global", false);
        data.put("Ports", List.of("80", "443"));
        data.put("None", new ArrayList<>());
        data.put("Labels", new TreeMap<>(Map.of("zone", "a", "com.x/y", "b")));
        data.put("Spec", Map.of("Task", Map.of("Image", "nginx")));
        data.put("Tasks", List.of(Map.of("ID", "t1", "Slot", 1L), Map.of("ID", "t2", "Slot", 2L)));
        data.put("Label", LABEL);
        return data;
    }

    @ParameterizedTest
    @MethodSource("answers")
    void rendersLikeDocker(String template, String expected) {
        Map<String, Object> row = Map.of("Name", "web", "Mode", "replicated", "Replicas", "1/2", "Ports", "");
        assertThat(Template.parse(template).render(Fields.of(row))).isEqualTo(expected);
    }

    static Stream<Arguments> answers() throws IOException {
        try (InputStream in = TemplateTest.class.getResourceAsStream("docker-answers.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split("\t"))
                    .map(line -> Arguments.of(Template.unescape(line[0]), TemplateValues.unquote(line[1])));
        }
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "{{with .UpdateStatus}}{{.State}}{{else}}none{{end}} => none",
                "{{if .ManagerStatus}}manager{{else}}worker{{end}} => worker",
                "{{if .UpdateStatus.State}}x{{else}}none{{end}} => none",
                "{{json .UpdateStatus}} => null",
                "{{range .Nothing}}x{{else}}none{{end}}{{range .Gone}}x{{else}}none{{end}} => nonenone",
                "{{join .Spec.Constraints \",\"}}{{join .Gone \",\"}}| => |",
                "{{len .Spec.Constraints}} {{len .Gone}} => 0 0",
                "{{index .Labels \"zone\"}} {{index .Labels \"nope\"}}{{index .Spec.Labels \"nope\"}}| => a |",
                "{{if .Labels.Zone}}{{.Labels.Zone}}{{else}}none{{end}} => none",
                "{{if .Mode.Global}}global{{else}}replicated{{end}} => global",
                "{{with .Mode.Replicated}}{{.Replicas}}{{else}}global{{end}} => global",
            })
    void seesWhatObjectsHaveOnlyAtTimes(String template, String expected) {
        Map<String, Object> object = new HashMap<>(data());
        object.put("Mode", Map.of("Global", Fields.of(Map.of())));
        assertThat(Template.parse(template).render(object)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "{{.ID}} {{.TimeNano}} => x1 7",
                "{{if .Id}}{{.Id}}{{end}} => x1",
                "{{.Data}} {{printf \"%s %q\" .Data .Data}} => YT1i a=b \"a=b\"",
                "{{.Delay}} {{printf \"%v %d\" .Delay .Delay}} => 1m30s 1m30s 90000000000",
                "{{json .}} => {\"Data\":\"YT1i\",\"Delay\":90000000000,\"Id\":\"x1\",\"timeNano\":7}",
                "{{if gt .Delay 5}}long{{end}} => long",
            })
    void knowsGosValuesBehindTheJson(String template, String expected) {
        Map<String, Object> object = new TreeMap<>(Map.of(
                "Id",
                "x1",
                "timeNano",
                7,
                "Data",
                Bytes.of("a=b".getBytes(StandardCharsets.UTF_8)),
                "Delay",
                new Nanoseconds(90_000_000_000L)));
        assertThat(Template.parse(template).render(object)).isEqualTo(expected);
        assertThatThrownBy(() -> Template.parse("{{.id}}").render(object)).hasMessageContaining("no field 'id'");
    }

    @Test
    void methodsAreNotPrintedAsData() {
        Fields row = Fields.of(Map.of("Name", "web", "Label", LABEL));
        assertThat(Template.parse("{{json .}}").render(row)).isEqualTo("{\"Name\":\"web\"}");
        assertThatThrownBy(() -> Template.parse("{{.Label}}").render(row)).hasMessageContaining("{{.Label \"zone\"}}");
    }

    @Test
    void rowsHaveAllTheirFields() {
        Fields row = Fields.of(Map.of("Name", "web"));
        for (String template : List.of("{{if .Nmae}}x{{end}}", "{{with .Nmae}}x{{end}}", "{{json .Nmae}}")) {
            assertThatThrownBy(() -> Template.parse(template).render(row)).hasMessageContaining("no field 'Nmae'");
        }
    }

    @Test
    void leavesHeadingsAsTheyAre() {
        String template = "{{upper .Name}} {{truncate .Name 1}} {{slice .Name 0 9}} {{printf \"%-6s|%d\" .Name .Name}}";
        assertThat(Template.parse(template).render(Map.of("Name", new Heading("Name"))))
                .isEqualTo("Name Name Name Name  |Name");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "plain => plain",
                "{{.Name}} => web",
                "{{ .Name }}-{{.Replicas}} => web-3",
                "{{.Spec.Task.Image}} => nginx",
                "{{$.Name}} => web",
                "{{.Nothing}} => <no value>",
                "{{.Nothing.Deeper}} => <no value>",
                "{{.Labels.zone}}{{.Labels.nope}} => a<no value>",
                "{{index .Labels \"com.x/y\"}} => b",
                "{{index .Ports 1}} => 443",
                "{{(index .Tasks 1).ID}} => t2",
                "{{.Ports}} => [80 443]",
                "{{.Labels}} => map[com.x/y:b zone:a]",
                "{{json .Ports}} => [\"80\",\"443\"]",
                "{{json .Spec}} => {\"Task\":{\"Image\":\"nginx\"}}",
                "{{.Spec | json}} => {\"Task\":{\"Image\":\"nginx\"}}",
                "{{json .Nothing}} => null",
                "{{join .Ports \", \"}} => 80, 443",
                "{{upper .Name}}{{lower \"ABC\"}}{{title \"a b\"}} => WEBabcA B",
                "{{.Name | upper | printf \"%s!\"}} => WEB!",
                "{{pad .Name 1 2}}| => ` web  |`",
                "{{truncate .Name 2}} => we",
                "{{split \"a:b\" \":\"}} => [a b]",
                "{{len .Ports}} => 2",
                "{{printf \"%-5s|%3d|%5.2f|%v|%q\" .Name .Replicas .Ratio .Global .Name}} => web  |  3| 0.50|false|\"web\"",
                "{{if .Global}}yes{{else}}no{{end}} => no",
                "{{if eq .Name \"web\"}}yes{{end}} => yes",
                "{{if and .Name (gt .Replicas 2)}}many{{end}} => many",
                "{{if .Empty}}a{{else if .Name}}b{{else}}c{{end}} => b",
                "{{if not .None}}empty{{end}} => empty",
                "{{with .Spec.Task}}{{.Image}}{{end}} => nginx",
                "{{with .Empty}}x{{else}}none{{end}} => none",
                "{{range .Tasks}}{{.ID}}={{.Slot}};{{end}} => t1=1;t2=2;",
                "{{range $i, $t := .Tasks}}{{$i}}{{$t.ID}} {{$.Name}} {{end}}| => `0t1 web 1t2 web |`",
                "{{range $k, $v := .Labels}}{{$k}}:{{$v}},{{end}} => com.x/y:b,zone:a,",
                "{{range .None}}x{{else}}none{{end}} => none",
                "{{range .Tasks}}{{if eq .Slot 2}}{{.ID}}{{end}}{{end}} => t2",
                "{{$x := .Name}}{{$x}} => web",
                "a {{- .Name -}} b => awebb",
                "`a {{-\n.Name\t-}} b` => awebb",
                "{{/* nothing */}}x => x",
                "{{.Label \"zone\"}} => label-zone",
                "{{`raw \"x\"`}} => raw \"x\"",
                "{{\"}}\"}} => }}",
                "{{true}} {{nil}} {{-3}} {{1.5}} => true <no value> -3 1.5",
            })
    void renders(String template, String expected) {
        assertThat(Template.parse(template).render(data())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "{{.Foo}} => there is no field 'Foo'",
                "{{.Name => '{{' without '}}'",
                "{{if .Name}} => '{{end}}' is missing",
                "{{end}} => 'end' without a matching",
                "{{}} => a value is missing",
                "{{.Name | }} => a value is missing",
                "{{frob .Name}} => there is no function 'frob'",
                "{{uper .Name}} => did you mean 'upper'?",
                "{{$x}} => unknown variable $x",
                "{{.Name.Deeper}} => has no fields",
                "{{index .Ports 7}} => index 7 is out of range",
                "{{range .Name}}{{end}} => needs a list",
                "{{template \"x\"}} => is not supported",
                "{{join .Name \",\"}} => needs a list",
                "{{(.Name}} => unexpected end of action before '}}'",
                "{{.Name .Global}} => used like a function",
                "{{upper}} => too few arguments",
                "{{printf \"%d\" .Name}} => cannot format",
                "{{99999999999999999999}} => too large",
                "{{\"x}} => without",
            })
    void saysWhatIsWrong(String template, String expected) {
        assertThatThrownBy(() -> Template.parse(template).render(data()))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line()).contains(expected).hasLineCount(1));
    }

    @Test
    void rejectsTemplateThatExceedsBudget() {
        String word = "{{$x := printf \"%999s\" .Name}}";
        String twice = "{{$x = print $x $x}}";
        String turn = "{{range split $x \"\"}}";
        for (String template : List.of(
                "{{printf \"%999999999d\" 1}}",
                "{{printf \"%.999999999f\" .Ratio}}",
                "{{printf \"%-999999999s\" .Name}}",
                word + twice.repeat(60),
                word + twice.repeat(9) + "{{join (split $x \"\") $x}}",
                word + "{{$x}}".repeat(10_000),
                word + turn.repeat(4) + "{{end}}".repeat(4))) {
            assertThatThrownBy(() -> Template.parse(template).render(data()))
                    .isInstanceOfSatisfying(
                            SkepException.class,
                            e -> assertThat(e.line()).containsAnyOf("too wide", "too much output"));
        }
        assertThat(Template.parse("{{json .}}{{len .Long}}").render(Map.of("Long", "x".repeat(2_000_000))))
                .endsWith("2000000");
    }

    @Test
    void errorListsAvailableFields() {
        assertThatThrownBy(() -> Template.parse("{{.Foo}}").render(Map.of("B", 1, "A", 2)))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.hint()).isEqualTo("fields are A, B"));
    }
}
