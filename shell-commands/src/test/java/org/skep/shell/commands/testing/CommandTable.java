package org.skep.shell.commands.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.skep.api.command.ShellCommand;
import org.skep.api.node.NodeConfig;
import org.skep.control.Control;
import org.skep.control.access.Permission;
import org.skep.control.plugin.ServiceOptions;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.daemon.MavenRepository;
import org.skep.daemon.SwarmBundles;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.commands.completion.StrategyNames;
import org.skep.shell.commands.network.ConfigNetworks;
import org.skep.shell.feature.Features;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Checks the component descriptors of a bundle: command names, required roles and help texts. */
public abstract class CommandTable {

    private static final List<String> EXCLUDED_GROUPS = List.of("user", "bundle");

    private record Component(Class<?> type, String scope, List<String> words, String role) {}

    private final String expectedTable;

    /** @param expectedTable one sorted line for each command, with its role and its names */
    protected CommandTable(String expectedTable) {
        this.expectedTable = expectedTable;
    }

    private static List<Component> commands() throws Exception {
        File[] descriptions =
                Path.of("target", "classes", "OSGI-INF").toFile().listFiles((dir, name) -> name.endsWith(".xml"));
        assertThat(descriptions).isNotEmpty();
        Map<String, Component> commands = new TreeMap<>();
        for (File file : descriptions) {
            Element root = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(file)
                    .getDocumentElement();
            NodeList provided = root.getElementsByTagName("provide");
            if (provided.getLength() == 1
                    && ((Element) provided.item(0)).getAttribute("interface").equals(ShellCommand.class.getName())) {
                Element implementation =
                        (Element) root.getElementsByTagName("implementation").item(0);
                Element service = (Element) root.getElementsByTagName("service").item(0);
                Class<?> type = Class.forName(implementation.getAttribute("class"));
                if (!EXCLUDED_GROUPS.contains(type.getPackageName().replaceAll(".*\\.", ""))) {
                    commands.put(
                            type.getName(),
                            new Component(
                                    type,
                                    service.getAttribute("scope"),
                                    property(root, "skep.command.name"),
                                    Permission.valueOf(
                                                    property(root, "skep.needs").get(0))
                                            .role()
                                            .name()));
                }
            }
        }
        return List.copyOf(commands.values());
    }

    private static List<String> property(Element root, String name) {
        NodeList properties = root.getElementsByTagName("property");
        for (int i = 0; i < properties.getLength(); i++) {
            Element property = (Element) properties.item(i);
            if (property.getAttribute("name").equals(name)) {
                return property.hasAttribute("value")
                        ? List.of(property.getAttribute("value"))
                        : Arrays.asList(property.getTextContent().strip().split("\n"));
            }
        }
        return List.of("");
    }

    @Test
    void commandsRequireExpectedRoles() throws Exception {
        String table = commands().stream()
                .map(command -> String.format("%-8s  %s%n", command.role, String.join(", ", command.words)))
                .sorted()
                .reduce("", String::concat);
        assertThat(table).isEqualTo(expectedTable);
    }

    @TestFactory
    Stream<DynamicTest> everyCommandIsDescribed() throws Exception {
        return commands().stream()
                .map(command -> DynamicTest.dynamicTest(command.words.get(0), () -> assertDescribed(command)));
    }

    private void assertDescribed(Component component) throws Exception {
        assertThat(component.scope).isEqualTo("prototype");
        CommandLine line = CommandRunner.commandLine(instance(component.type));
        String word = component.words.get(0).replaceAll(".* ", "");
        assertThat(line.getCommandName()).isEqualTo(word);
        assertThat(line.getUsageMessage(Ansi.OFF)).startsWith("Usage: " + word);
        assertThat(line.getCommandSpec().usageMessage().description())
                .isNotEmpty()
                .noneMatch(String::isBlank);
        assertThat(line.getCommandSpec().options())
                .filteredOn(option -> !option.hidden())
                .allSatisfy(option -> assertThat(option.description())
                        .as(option.longestName())
                        .isNotEmpty());
        assertThat(line.getCommandSpec().positionalParameters())
                .allSatisfy(parameter -> assertThat(parameter.description())
                        .as(parameter.paramLabel())
                        .isNotEmpty());
    }

    @TestFactory
    Stream<DynamicTest> commandsKeepNoStateBetweenRuns() throws Exception {
        return commands().stream()
                .map(command -> DynamicTest.dynamicTest(
                        command.words.get(0), () -> assertNoRetainedState(instance(command.type))));
    }

    /** Instances are reused, so every field that a run sets must be one that picocli resets. */
    private static void assertNoRetainedState(Object part) throws Exception {
        for (Class<?> type = part.getClass(); type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                field.setAccessible(true);
                if (field.isAnnotationPresent(Mixin.class)) {
                    Object mixin = field.get(part);
                    assertNoRetainedState(
                            mixin == null
                                    ? field.getType().getDeclaredConstructor().newInstance()
                                    : mixin);
                } else if (!Modifier.isStatic(field.getModifiers())) {
                    assertThat(Modifier.isFinal(field.getModifiers())
                                    || field.isAnnotationPresent(Option.class)
                                    || field.isAnnotationPresent(Parameters.class)
                                    || field.getType() == CommandSpec.class)
                            .as(type.getSimpleName() + "." + field.getName())
                            .isTrue();
                }
            }
        }
    }

    private ShellCommand instance(Class<?> type) throws Exception {
        Constructor<?> constructor = type.getConstructors()[0];
        Object[] arguments = Arrays.stream(constructor.getParameterTypes())
                .map(this::fakeDependency)
                .toArray();
        return (ShellCommand) constructor.newInstance(arguments);
    }

    protected Object fakeDependency(Class<?> type) {
        if (type == Control.class) {
            return new FakeControl();
        }
        if (type == ConfigNetworks.class) {
            return new FakeConfigNetworks();
        }
        if (type == SwarmBundles.class) {
            return new FakeControl().plugins;
        }
        if (type == MavenRepository.class) {
            return new MavenRepository(Optional.empty());
        }
        if (type == MemoryBudget.class) {
            return new MemoryBudget();
        }
        if (type == StrategyNames.class) {
            return new StrategyNames();
        }
        if (type == ServiceOptions.class) {
            ServiceOptions none = List::of;
            return none;
        }
        if (type == Features.class) {
            return new FakeFeatures();
        }
        if (type == List.class) {
            return List.of();
        }
        return type == NodeConfig.class ? config() : new FakeSwarm();
    }

    private static NodeConfig config() {
        return new NodeConfig(
                "0.1.0",
                Path.of("state"),
                "host1",
                new InetSocketAddress("127.0.0.1", 8022),
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO);
    }
}
