package org.skep.ingress.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.commons.codec.digest.Crypt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.swarm.SecretValue;

class PasswordListTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "bob:$y$j9T$hunter2$hunter2|is not supported",
                "bob:$argon2id$v=19$m=65536,t=3,p=4$hunter2$hunter2|is not supported",
                "bob:\\$apr1\\$hunter2\\$XPC44ysAeedToQBx/kZmG0|is damaged",
                "bob:!$apr1$hunter2$XPC44ysAeedToQBx/kZmG0|is damaged",
                "bob:$2y$15$abcdefghijklmnopqrstuuD6ftFuNdGQp5Ta0Zv1bz0bS1MrCSbrm|costs more",
                "bob:$apr1$hunter2$XPC44ysAeedToQBx/kZmG0,cat:$apr1$a$b|several users",
                "bob:*|locked",
                "bob:!|locked",
                "bob:!!:19000:0|locked",
                "bob:*LK*|locked",
                "bob:!hunter2abcdeE|DES hash",
                "bob:hunter2:a2688e031edb4be6a3797f3882655c05|htdigest",
                "bob:{BCRYPT}$2y$hunter2|is not supported",
                "bob:{pbkdf2}hunter2|is not supported",
                "bob:{SHA512-CRYPT}hunter2|is not supported",
                "bob:hunter2abcdeE|DES hash",
                "ann:$apr1$hunter2$XPC44ysAeedToQBx/kZmG0|repeats a user"
            })
    void namesTheLineThatCannotBeUsed(String line, String cause) {
        assertThatThrownBy(() -> PasswordList.parse(new SecretValue("ann:{SHA}lI0OH0WdoE/oe0HAdiHwtq5j1Ro=\n" + line)))
                .hasMessageStartingWith("line 2 ")
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void acceptsOnlyThePasswordOfADesHash() throws IOException {
        String hash = Crypt.crypt("hunter2", "ab");

        PasswordList list = PasswordList.parse(new SecretValue("ann:" + hash + "\nbob:two\ncat:{PLAIN}" + hash));

        assertThat(list.hashes()).containsOnlyKeys("ann");
        assertThat(list.credentials())
                .extracting(SecretValue::reveal)
                .contains("bob:two", "cat:" + hash)
                .noneMatch(credential -> credential.startsWith("ann:"));
        assertThat(HashFormat.matches(hash, "hunter2".getBytes(StandardCharsets.UTF_8)))
                .isTrue();
        assertThat(HashFormat.matches(hash, "hunter3".getBytes(StandardCharsets.UTF_8)))
                .isFalse();
    }

    @Test
    void usesTheValidLinesOfAStoredList() {
        assertThat(Passwords.of("users", Optional.of(new SecretValue("x:*\nann:one\ny:{MD5}abc")), "salt"))
                .isEqualTo(Passwords.of("users", Optional.of(new SecretValue("ann:one")), "salt"));
    }

    @Test
    void acceptsPasswordsWithSpecialCharacters() throws IOException {
        assertThat(PasswordList.parse(new SecretValue("a:!pw*\nb:{x}pw\nc:{PLAIN}pw:comment\nd:{PLAIN}*"))
                        .credentials())
                .extracting(SecretValue::reveal)
                .contains("a:!pw*", "b:{x}pw", "c:pw", "d:*");
    }
}
