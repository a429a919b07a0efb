package org.skep.ingress.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServingRoutesTest {
    private static List<Route> routes(String text) {
        return Stream.of(text.split(" "))
                .map(route -> RouteParser.parse(route.replace("+", ",auth=secret:")))
                .toList();
    }

    /** {@code +x} stands for a password from the secret {@code x}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a:80+x        | a:80          | a:80+x        | a:80+x
        a:80          | a:80+x        | a:80+x        | a:80+x
        a:80+x        | a:81+y        | a:80+x        | a:81+x
        a:80          | b:80          | a:80          | b:80 a:80
        a:80+x        | b:80          | a:80+x        | a:80+x
        a:80          | b:80+x        | a:80+x        | b:80+x a:80+x
        a:80 a/p:80+x | a:80          | a:80 a/p:80+x | a:80 a/p:80+x
        a:80          | a:80 a/p:80+x | a:80 a/p:80+x | a:80 a/p:80+x
        a:80+x        | a:80+x a/p:80 | a:80+x        | a:80+x a/p:80+x
        a:80          | a:80,tls=off  | a:80          | a:80,tls=off
        a:80+x        | a:80 a/p:80+y | a:80+x a/p:80+x | a:80+x a/p:80+x
        a:80 a/p:80+x | a:80 a/q:80,strip-prefix=true | a:80 a/p:80+x | a:80 a/p:80+x
        a:80+x b,redirect=a | a:80 b:80 | a:80+x b,redirect=a | a:80+x b,redirect=a
        a:80 b:81+x   | a:80 a/m:81   | a:80 b:81+x   | a:80 b:81+x
        a:80 w:80     | a:80 a/p:80+x | a:80 w:80 a/p:80+x w/p:80+x | a:80 a/p:80+x w:80 w/p:80+x
        *.w.test:80   | *.w.test:80 a.w.test:80+x | *.w.test:80 a.w.test:80+x | *.w.test:80 a.w.test:80+x
        *.w.test:80   | *.w.test:80 a.w.test/p:80+x | *.w.test:80 a.w.test:80 a.w.test/p:80+x | *.w.test:80 a.w.test/p:80+x
        """)
    void bothRevisionsKeepTheirProtection(String old, String next, String beforePromotion, String afterPromotion) {
        for (boolean promoted : List.of(false, true)) {
            ServingRoutes serving = new ServingRoutes(routes(old), routes(next), promoted);

            assertThat(Stream.concat(serving.primary(), serving.secondary()))
                    .isEqualTo(routes(promoted ? afterPromotion : beforePromotion));
        }
    }

    @Test
    void newProtectedPathRemovesThePrefixOfTheOldRoute() {
        ServingRoutes serving =
                new ServingRoutes(routes("a/api:80,strip-prefix=true"), routes("a/api:80 a/api/admin:80+x"), false);

        assertThat(serving.secondary().map(Route::strippedSegments)).containsExactly(1);
    }
}
