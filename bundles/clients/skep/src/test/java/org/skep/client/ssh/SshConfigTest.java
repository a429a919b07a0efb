package org.skep.client.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SshConfigTest {

    private Path home = Jimfs.newFileSystem(Configuration.unix()).getPath("/home/ann");

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(".ssh").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private SshHost resolve(String address) throws IOException {
        return new SshConfig(new UserAccount("ann", home, Map.of()), Optional.empty()).resolve(address, 8022);
    }

    @ParameterizedTest
    @CsvSource({
        "ssh://alpha, deploy@10.0.0.1:8022",
        "ssh://bob@alpha:2022/, bob@10.0.0.1:2022",
        "prod-1, ops@prod-1.example.test:9022",
        "prod-old, ann@prod-old:8022",
        "ssh://[::1]:23, ann@[::1]:23"
    })
    void theFirstValueOfAnOptionWins(String address, String expected) throws IOException {
        write("config", """
                Include conf.d/*.conf missing/*
                Host prod-* !prod-old # all but one
                  HostName %h.example.test
                Match host *.example.test localuser ann
                  User=ops
                  Port 9022
                Host alpha
                  User late
                """);
        write("conf.d/a.conf", "Host beta alpha\r\n\tHOSTNAME 10.0.0.1\r\n  User \"deploy\"\r\n");

        assertThat(resolve(address)).hasToString(expected);
    }

    @Test
    void collectsIdentityFilesOnWindows() throws IOException {
        home = Jimfs.newFileSystem(Configuration.windows()).getPath("C:\\Users\\Ann Lee");
        write("config", "\uFEFFIdentityFile ~/.ssh/%r_%h\nHost *\nIdentityFile \"C:\\my keys\\id\"\n");

        assertThat(resolve("alpha").files("identityfile"))
                .map(Path::toString)
                .containsExactly("C:\\Users\\Ann Lee\\.ssh\\ann_alpha", "C:\\my keys\\id");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "tcp://alpha:2375", "alpha:70000", "ssh://alpha/path", "-oProxyCommand=x", "a;b", "a;b@alpha"
            })
    void rejectsInvalidAddress(String address) {
        assertThatThrownBy(() -> resolve(address)).hasMessageStartingWith("invalid host '" + address + "'");
    }

    @Test
    void reportsAnIncludeCycle() throws IOException {
        write("config", "Include config\n");

        assertThatThrownBy(() -> resolve("alpha")).hasMessageContaining("config includes itself");
    }
}
