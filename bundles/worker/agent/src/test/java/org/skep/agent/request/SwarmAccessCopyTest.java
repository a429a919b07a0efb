package org.skep.agent.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.access.AccessAnswer;
import org.skep.protocol.access.NodeAccess;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.access.SwarmUser;

class SwarmAccessCopyTest {

    @TempDir
    Path state;

    private static NodeAccess access(long version, String user) {
        return NodeAccess.newBuilder()
                .setVersion(version)
                .setAccess(SwarmAccess.newBuilder()
                        .addUsers(SwarmUser.newBuilder().setName(user))
                        .setCaKey(ByteString.copyFromUtf8("private")))
                .build();
    }

    private String stored() throws IOException {
        return new AccessFiles(state).readSwarm().getAccess().getUsers(0).getName();
    }

    @Test
    void ignoresOlderVersionExceptInNewSession() throws IOException {
        SwarmAccessCopy copy = new SwarmAccessCopy(state);

        copy.update(access(8, "new"));
        copy.update(access(7, "old"));
        assertThat(stored()).isEqualTo("new");

        copy.replace(access(2, "restored"));
        assertThat(stored()).isEqualTo("restored");
    }

    @Test
    void reportsLocalUsersAndDoesNotStoreTheKeyOfTheCa() throws IOException {
        AccessFiles files = new AccessFiles(state);
        Files.createDirectories(files.localDirectory().resolve("anna"));

        AccessAnswer answer = new SwarmAccessCopy(state).update(access(1, "bob"));

        assertThat(answer)
                .isEqualTo(AccessAnswer.newBuilder().addLocalUsers("anna").build());
        assertThat(Files.readString(files.swarmFile(), StandardCharsets.ISO_8859_1))
                .contains("bob")
                .doesNotContain("private");
    }

    @Test
    void reportsAFileThatCannotBeWritten() throws IOException {
        Files.createDirectory(new AccessFiles(state).swarmFile());

        assertThat(new SwarmAccessCopy(state).update(access(1, "bob")).getProblem())
                .contains("swarm-users");
    }
}
