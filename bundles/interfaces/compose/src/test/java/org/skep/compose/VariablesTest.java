package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests variable interpolation and env files. */
class VariablesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "$SET ${SET}|one one",
                "${SET:-b}${SET-b}${SET:+b}${SET+b}|oneonebb",
                "${NONE:-b}${NONE-b}x${NONE:+b}${NONE+b}|bbx",
                "${EMPTY:-b}x${EMPTY-b}x${EMPTY:+b}x${EMPTY+b}|bxxxb",
                "${NONE:-${EMPTY:-${SET}}}|one",
                "${SET:-${NONE:?never asked}}|one",
                "$$SET $${SET} a$ $1 $(date)|$SET ${SET} a$ $1 $(date)",
                "${SET:?must be set}|one"
            })
    void interpolatesVariables(String written, String text) {
        assertThat(InMemoryProject.compose("services: {web: {image: a, hostname: '" + written + "'}}")
                        .variable("SET", "one")
                        .variable("EMPTY", "")
                        .container("web")
                        .getHostname())
                .isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "${NONE:?say who}|the variable NONE must have a value: say who",
                "${NONE?}|the variable NONE must have a value",
                "${a.b}|invalid variable after '${': use ${NAME}",
                "${NONE:-x|a '${' is not closed"
            })
    void reportsInvalidVariables(String written, String message) {
        assertThat(InMemoryProject.compose("services:\n  web:\n    image: a\n    hostname: '" + written + "'")
                        .problems())
                .singleElement()
                .asString()
                .startsWith("compose.yaml:4:15: '" + written + "': " + message);
    }

    @Test
    void warnsOnceAboutUnsetVariable() {
        assertThat(InMemoryProject.compose("services: {web: {image: 'a$TAG', hostname: 'b$TAG'}}")
                        .problems())
                .containsExactly("compose.yaml:1:25: the variable TAG is not set, so it defaults to an empty string");
    }

    @Test
    void treatsEmptyNumberAsOmitted() {
        InMemoryProject files = InMemoryProject.compose("services: {web: {image: a, scale: '${N}', pids_limit: $PIDS}}")
                .variable("N", "")
                .variable("PIDS", "many");

        assertThat(files.problems())
                .containsExactly(
                        "compose.yaml:1:55: services.web.pids_limit: 'many' is not a number: use -1 to 2147483647,"
                                + " from '$PIDS'");
    }

    @Test
    void doesNotInterpolateKeys() {
        assertThat(InMemoryProject.compose("""
                        services:
                          map: {image: a, environment: {$A: 1}}
                          list: {image: a, environment: ["$A=1"]}
                        """)
                        .variable("A", "B")
                        .project()
                        .services()
                        .values())
                .extracting(service -> service.spec().getTask().getContainer().getEnv(0))
                .containsExactly("$A=1", "B=1");
    }

    @Test
    void readsTheProjectsEnvFile() {
        InMemoryProject files = InMemoryProject.compose("services: {web: {image: '$A$B'}}")
                .with(".env", "A=file\nB=file")
                .variable("B", "user");

        assertThat(files.container("web").getImage()).isEqualTo("fileuser");
        assertThat(files.with("prod.env", "A=prod")
                        .read(files.request().withEnvFiles(List.of("prod.env")))
                        .services()
                        .get("web")
                        .spec()
                        .getTask()
                        .getContainer()
                        .getImage())
                .isEqualTo("produser");
    }

    @Test
    void envFilesSeeUserEnvironmentAndEarlierFiles() {
        InMemoryProject files = InMemoryProject.compose("services: {web: {image: '$IMAGE'}}")
                .variable("TAG", "2")
                .with("a.env", "TAG=1\nNAME=shop")
                .with("b.env", "IMAGE=$NAME:$TAG");

        assertThat(files.read(files.request().withEnvFiles(List.of("a.env", "b.env")))
                        .services()
                        .get("web")
                        .spec()
                        .getTask()
                        .getContainer()
                        .getImage())
                .isEqualTo("shop:2");
    }

    @Test
    void serviceEnvFilesSeeServiceVariables() {
        InMemoryProject files = InMemoryProject.compose("""
                        services:
                          web: {image: a, environment: {HOST: db}, env_file: [db.env, app.env]}
                        """)
                .with("db.env", "DB_USER=ann\nHOST=localhost")
                .with("app.env", "URL=postgres://${DB_USER}@${HOST}");

        assertThat(files.container("web").getEnvList())
                .containsExactly("DB_USER=ann", "HOST=db", "URL=postgres://ann@db");
        assertThat(files.problems()).isEmpty();
    }

    @Test
    void readsEachFileOnce() {
        InMemoryProject files = InMemoryProject.compose(
                        "services: {a: {image: a, env_file: .env}, b: {image: b, env_file: .env}}")
                .with(".env", "A=1");

        files.project();

        assertThat(files.read).containsExactlyInAnyOrder("/shop/.env", "/shop/compose.yaml");
    }

    @Test
    void readsEnvFilesOfEveryForm() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    env_file:
                      - app.env
                      - {path: missing.env, required: false}
                      - {path: raw.env, format: raw}
                    environment: {LAST: compose}
                """)
                .variable("USER", "ann")
                .with("raw.env", "RAW=\"$USER\" # all")
                .with("app.env", """
                \uFEFF# comment\r
                export A = plain value # comment\r
                B: "two\\nlines $USER \\$USER"
                C='$USER # not'
                D="over
                lines"
                E=${A}#x
                USER
                UNSET
                F=
                LAST=file
                """);

        assertThat(files.container("web").getEnvList())
                .containsExactly(
                        "A=plain value",
                        "B=two\nlines ann $USER",
                        "C=$USER # not",
                        "D=over\nlines",
                        "E=plain value#x",
                        "F=",
                        "LAST=compose",
                        "RAW=\"$USER\" # all",
                        "USER=ann");
    }

    @Test
    void reportsPositionOfEnvFileError() {
        assertThat(InMemoryProject.compose("services: {web: {image: a, env_file: [app.env, none.env]}}")
                        .with("app.env", "A=1\nB C=2\nD=\"open\n")
                        .problems())
                .containsExactly(
                        "app.env:2:1: 'B C' is not a valid variable name: use NAME=VALUE lines",
                        "app.env:3:1: a quote is not closed",
                        "compose.yaml:1:48: services.web.env_file: cannot read 'none.env': no such file or directory");
    }
}
