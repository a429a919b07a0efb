package org.skep.git;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.stack.StackDeployer;
import org.skep.api.stack.StackSource;
import org.skep.api.stack.StackUser;
import org.skep.git.remote.Remote;
import org.skep.git.remote.Repositories;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;
import picocli.CommandLine;

/**
 * A test swarm that runs the controller for the stack {@code shop}. The files of a commit are one word: the tag of the
 * image of {@code shop_web}, or {@code broken}.
 */
final class GitFixture implements Repositories, StackDeployer, AutoCloseable {

    static final String STACK = "shop";
    static final String SERVICE = "shop_web";
    static final Duration INTERVAL = Duration.ofMinutes(1);

    final TestSwarm swarm = new TestSwarm();
    final SyncController controller = new SyncController(this, this);
    final GitStackSource source = new GitStackSource(swarm.swarm(), this, this);
    final ByteArrayOutputStream output = new ByteArrayOutputStream();
    final Session session = (Session) Proxy.newProxyInstance(
            Session.class.getClassLoader(),
            new Class<?>[] {Session.class},
            (self, method, arguments) ->
                    method.getName().equals("user") ? "ann" : new PrintStream(output, true, StandardCharsets.UTF_8));

    /** The commits that were passed to {@link #deploy}. */
    final List<String> deploys = new ArrayList<>();

    final List<String> deployUsers = new ArrayList<>();
    Optional<StackUser> lesserUser = Optional.empty();
    int checks;
    List<String> registry = List.of();
    Optional<SkepException> connectError = Optional.empty();
    Optional<SkepException> userError = Optional.empty();
    Map<String, String> drift = Map.of();

    /** Runs once, in the middle of the next build. */
    Runnable duringBuild = () -> {};

    private String commit = "c1";
    private String files = "v1";

    GitFixture() {
        swarm.start(controller);
    }

    static TestService web(String tag) {
        TestService service = TestService.replicated(SERVICE, 1).image("web:" + tag);
        return tag.equals("canary") ? service.label("skep.update.canary", "1") : service;
    }

    void add(Map<String, String> flags) throws InterruptedException {
        Map<String, String> values = new HashMap<>(Map.of("--git", "https://example.com/shop"));
        values.putAll(flags);
        source.deploy(new StackSource.Request(STACK, values, List.of("--prune=true"), true, false), session);
        swarm.settle();
    }

    void push(String commit, String files) {
        this.commit = commit;
        this.files = files;
    }

    /** Pushes a commit, and waits for the next check. */
    void pushAndPoll(String commit, String files) {
        push(commit, files);
        swarm.advance(INTERVAL);
    }

    void finishRelease() {
        for (int round = 0; round < 4; round++) {
            swarm.runTasks(SERVICE);
            swarm.advance(Duration.ofSeconds(3));
        }
    }

    void run(ShellCommand command, String... arguments) {
        new CommandLine(command, new CommandLine.IFactory() {
                    @Override
                    public <K> K create(Class<K> type) throws Exception {
                        return type.equals(GitStackNames.class)
                                ? type.cast(new GitStackNames(swarm.swarm()))
                                : CommandLine.defaultFactory().create(type);
                    }
                })
                .parseArgs(arguments);
        try {
            command.run(session);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        swarm.settle();
    }

    GitStack stack() {
        return GitStack.require(swarm.view(), STACK);
    }

    /** Returns the status, the deployed commit and the newest commit. */
    String state() {
        return stack().status() + " " + stack().deployedCommit() + " " + stack().newestCommit();
    }

    List<String> events() {
        return swarm.events().stream().map(TestSwarm.Event::action).toList();
    }

    List<Condition> conditions() {
        return new GitConditions(swarm.swarm()).conditions();
    }

    @Override
    public Head connect(Remote remote) {
        checks++;
        if (connectError.isPresent()) {
            throw connectError.get();
        }
        String head = commit;
        String tree = files;
        return new Head() {
            @Override
            public String commit() {
                return head;
            }

            @Override
            public Snapshot download() {
                if (tree.equals("submodule")) {
                    throw SkepException.user(INVALID_COMMIT, "theme is a submodule", "");
                }
                return new Snapshot(
                        tree, () -> new ByteArrayInputStream((head + " " + tree).getBytes(StandardCharsets.UTF_8)));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public StackUser userOf(Session caller) {
        return new StackUser(caller.user(), "id");
    }

    @Override
    public Optional<StackUser> lesserUser(Session caller, StackUser owner) {
        return lesserUser;
    }

    @Override
    public void authorize(StackUser user, String stack, List<String> secrets) {
        if (userError.isPresent()) {
            throw userError.get();
        }
    }

    @Override
    public void deploy(StackUser user, String stack, List<String> flags, InputStream archive, Consumer<String> log)
            throws InterruptedException {
        deployUsers.add(user.name());
        assertThat(flags).containsExactly("--resolve-image=changed", "--prune=true");
        String[] content =
                new Scanner(archive, StandardCharsets.UTF_8).nextLine().split(" ");
        deploys.add(content[0]);
        log.accept("\u001b[31mbuilding " + content[1]);
        Runnable action = duringBuild;
        duringBuild = () -> {};
        action.run();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (content[1].equals("unpulled")) {
            throw SkepException.state("DEPLOY_FAILED", "no such image: host:5000/web:2: manifest unknown", "");
        }
        if (content[1].equals("broken")) {
            throw SkepException.state("DEPLOY_FAILED", "cannot build web", "");
        }
        swarm.deployStack(stack, content[0], web(content[1]));
    }

    @Override
    public boolean imageExists(StackUser user, String image) {
        return registry.contains(image);
    }

    @Override
    public Map<String, String> drift(String stack, long revision) {
        return drift;
    }

    @Override
    public void close() {
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }
}
