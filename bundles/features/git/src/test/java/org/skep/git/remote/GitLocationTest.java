package org.skep.git.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GitLocationTest {

    @ParameterizedTest
    @CsvSource({
        "https://example.com/a/b.git, https://example.com/a/b.git, '', ''",
        "https://example.com:8443/b#release/1:./deploy/prod/, https://example.com:8443/b, release/1, deploy/prod",
        "git@example.com:a/b.git#:app, git@example.com:a/b.git, '', app",
        "ssh://git@[::1]:2222/~ann/b#v1, ssh://git@[::1]:2222/~ann/b, v1, ''"
    })
    void parsesUrlRefAndDirectory(String text, String url, String ref, String directory) {
        GitLocation location = GitLocation.parse(text);

        assertThat(location).isEqualTo(new GitLocation(url, ref, directory));
        assertThat(GitLocation.parse(location.toString())).isEqualTo(location);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/srv/shop",
                "file:///srv/shop",
                "http://example.com/shop",
                "git://example.com/shop",
                "ext::sh -c id",
                "git@example.com:-option",
                "https://hunter2@example.com/shop",
                "https://ann:hunter2@example.com/shop",
                "ssh://ann:hunter2@example.com/shop",
                "https://example.com/shop?token=hunter2",
                "https://example.com/shop#a b",
                "https://example.com/shop#main:../x"
            })
    void refusesOtherValuesWithoutRepeatingTokens(String text) {
        assertThatThrownBy(() -> GitLocation.parse(text))
                .hasMessageStartingWith("invalid --git: ")
                .hasMessageNotContaining("hunter2");
    }
}
