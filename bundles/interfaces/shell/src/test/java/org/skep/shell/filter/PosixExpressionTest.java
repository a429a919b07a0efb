package org.skep.shell.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PosixExpressionTest {

    /** The expected values are the first matches that {@code grep -o} and {@code grep -oE} print. */
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiterString = " => ",
            value = {
                "a\\|b ; xbx => b => ``",
                "a|b ; a|b => a|b => a",
                "\\(ab\\)\\{2\\} ; abab => abab => ``",
                "(ab){2} ; abab => `` => abab",
                "a+ ; aa+ => a+ => aa",
                "a\\+ ; aa+ => aa => a+",
                "ab\\? ; ac => a => ``",
                "*a ; *a => *a => a",
                "a^b$c ; a^b$c => a^b$c => ``",
                "^a\\|b$ ; ab => a => ``",
                "[\\n]x ; \\x => \\x => \\x",
                "[]a]* ; ]a] => ]a] => ]a]",
                "[^[:digit:][]* ; ab1 => ab => ab",
                "[[:upper:]_]* ; A_b => A_ => A_",
                "\\<b\\w* ; abc bcd => bcd => bcd",
                "\\(a\\)\\1 ; aa => aa => ``",
                "1\\.5 ; 1x5 1.5 => 1.5 => 1.5",
            })
    void matchesLikeGrep(String search, String basic, String extended) {
        String[] parts = search.split(" ; ");
        assertThat(find(parts[0], false, parts[1])).as("basic").isEqualTo(basic);
        if (!parts[0].contains("\\1")) {
            assertThat(find(parts[0], true, parts[1])).as("extended").isEqualTo(extended);
        }
    }

    private static String find(String expression, boolean extended, String text) {
        return Pattern.compile(PosixExpression.toJava(expression, extended))
                .matcher(text)
                .results()
                .findFirst()
                .map(match -> match.group())
                .orElse("");
    }
}
