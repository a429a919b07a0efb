package org.skep.api.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackScopeTest {

    @ParameterizedTest
    @CsvSource({
        "shop,shop,true",
        "shop,shop2,false",
        "shop,Shop,false",
        "shop*,shop,true",
        "shop*,myshop,false",
        "*-test,a-test,true",
        "a*a,a,false",
        "a*b*c,a-b-c,true",
        "a*b*c,a-c,false",
        "a.b,axb,false",
        "*,'',false"
    })
    void matchesWholeNames(String pattern, String stack, boolean included) {
        assertThat(new StackScope(List.of(pattern)).includes(stack)).isEqualTo(included);
    }
}
