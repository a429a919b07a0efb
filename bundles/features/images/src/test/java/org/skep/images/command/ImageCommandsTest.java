package org.skep.images.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.SwarmImageName;
import org.skep.control.access.Principal;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.images.SwarmImages;
import org.skep.shell.commands.testing.FakeSwarmBuilds;

class ImageCommandsTest {

    private static final String DIGEST = "sha256:" + "a".repeat(64);

    private final FakeSwarmImages images = new FakeSwarmImages();
    private final FakeSession session = new FakeSession().file("-", "");

    private String printed(ShellCommand command, String... words) {
        return CommandRunner.print(CommandRunner.run(command, session, words));
    }

    private void given(String tag, List<String> services) {
        images.images.add(new SwarmImages.StoredImage(
                new SwarmImageName("app", tag, DIGEST),
                2048,
                List.of("linux/amd64"),
                Fakes.NOW.minusSeconds(120),
                services,
                true));
    }

    @Test
    void listsTaggedAndUntaggedImages() {
        given("1", List.of("web"));
        given("", List.of());
        images.copies.put(DIGEST, 2);

        String table = printed(new ImageLs(images, List.of(), InstantSource.fixed(Fakes.NOW)));

        assertThat(table.replaceAll(" +", " ").lines())
                .containsExactly(
                        "IMAGE DIGEST PLATFORMS SIZE COPIES PUSHED USED BY",
                        "skep.internal/app:1 sha256:aaaaaaaaaaaa linux/amd64 2KiB 2/3 2 minutes ago web",
                        "skep.internal/app:<none> sha256:aaaaaaaaaaaa linux/amd64 2KiB 2/3 2 minutes ago (history)");
    }

    @Test
    void showsTheSourceOfABuiltImageButKeepsTheNameForScripts() {
        given("latest", List.of());
        FakeSwarmBuilds builds = new FakeSwarmBuilds();
        builds.sources.put(new SwarmImageName("app", "", DIGEST), "3f2a1bc");
        Supplier<ImageLs> command = () -> new ImageLs(images, List.of(builds), InstantSource.fixed(Fakes.NOW));

        assertThat(printed(command.get()))
                .contains("skep.internal/app:3f2a1bc ")
                .doesNotContain("latest");
        assertThat(printed(command.get(), "-q").strip()).isEqualTo("skep.internal/app:latest");
    }

    @Test
    void marksAnImageThatNoManagerHas() {
        given("1", List.of());

        assertThat(printed(new ImageLs(images, List.of(), InstantSource.fixed(Fakes.NOW))))
                .contains("0/3 (missing)");
    }

    @Test
    void removesValidNamesAndReportsTheOthers() {
        assertThat(printed(new ImageRm(images), "-f", "App", "app")).contains("\"App\" is not a valid name");
        assertThat(images.calls).containsExactly("remove skep.internal/app:latest force=true");
    }

    @Test
    void pruneNeedsConfirmationUnlessItIsADryRun() {
        given("1", List.of());

        assertThatThrownBy(() -> printed(new ImagePrune(images), "--all")).hasMessageContaining("cancelled");
        assertThat(printed(new ImagePrune(images), "--dry-run")).isEqualTo("Would delete:\nskep.internal/app:1");
        assertThat(images.calls).containsExactly("prune all=false dryRun=true");
    }

    @Test
    void loadReportsTheStoredPlatforms() {
        SwarmImageName name = SwarmImageName.parse("app:1");
        images.images.add(new SwarmImages.StoredImage(
                name, 2048, List.of("linux/amd64", "linux/arm64"), Fakes.NOW, List.of(), false));

        assertThat(printed(new ImageLoad(new FakeControl(), images), "-t", "app:1", "-"))
                .isEqualTo("skep.internal/app:1");
        assertThat(session.stderr()).contains("Stored skep.internal/app:1 for linux/amd64, linux/arm64");
    }

    @Test
    void loadNeedsHostAccess() {
        FakeControl control = new FakeControl();
        assertThat(printed(new ImageLoad(control, images), "-t", "app:1", "-")).isEqualTo("skep.internal/app:1");

        control.hostAccessRefused = true;

        assertThatThrownBy(() -> printed(new ImageLoad(control, images), "-")).hasMessageContaining("refused");
        assertThat(images.calls).containsExactly("load");
    }

    @Test
    void loginEndsWhenItsUserLosesTheRoleOrIsRemoved() throws InterruptedException {
        Map<String, Role> roles = new HashMap<>(Map.of("ann", Role.ADMIN));
        Principal ann = new Principal(
                "ann",
                () -> Optional.ofNullable(roles.get("ann"))
                        .orElseThrow(() -> SkepException.user("USER_REMOVED", "the key was removed", "")));

        String login = ann.<String, RuntimeException>run(() -> printed(new ImageCredentials(images)));

        assertThat(login).isEqualTo("127.0.0.1:1 skep:password");
        assertThat(images.isLoginValid.getAsBoolean()).isTrue();
        roles.put("ann", Role.OPERATOR);
        assertThat(images.isLoginValid.getAsBoolean()).isFalse();
        roles.clear();
        assertThat(images.isLoginValid.getAsBoolean()).isFalse();
    }
}
