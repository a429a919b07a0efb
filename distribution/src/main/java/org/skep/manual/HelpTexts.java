package org.skep.manual;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.stack.StackSource;
import org.skep.api.swarm.ServiceExtension;
import org.skep.api.swarm.ServiceOption;
import org.skep.client.ClientArguments;
import org.skep.shell.builtin.Builtins;
import org.skep.shell.command.CommandEntry;
import org.skep.shell.command.CommandModel;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Collects the help texts of the programs, and of all commands whose bundles are on the class path. */
final class HelpTexts {

    private static final Pattern COMMAND_NAME_PROPERTY =
            Pattern.compile("name=\"skep.command.name\"[^>]*?(?:value=\"|>)([^\"<\\n]+)");
    private static final Pattern IMPLEMENTATION_CLASS = Pattern.compile("<implementation class=\"([^\"]+)\"");

    /** A name instead of a class, because the control bundle is only on the runtime class path. */
    private static final String SERVICE_OPTIONS_TYPE = "org.skep.control.plugin.ServiceOptions";

    private HelpTexts() {}

    static String client() {
        return ClientArguments.USAGE;
    }

    static String daemon() throws ClassNotFoundException {
        return new CommandLine(Class.forName("org.skep.launcher.SkepdFlags")).getUsageMessage(Ansi.OFF);
    }

    /** Returns the help text of each command, sorted by command name. */
    static Map<String, String> byCommand(int width) throws Exception {
        Map<String, String> usages = new TreeMap<>();
        for (CommandEntry entry : Builtins.all()) {
            try (CommandEntry.Lease lease = entry.open()) {
                usages.put(entry.name(), lease.model().usage(width));
            }
        }
        bundleCommands().forEach((name, model) -> usages.put(name, model.usage(width)));
        return usages;
    }

    /** Returns the commands that bundles provide, by name. */
    static Map<String, CommandModel> bundleCommands() throws Exception {
        Map<String, CommandModel> models = new TreeMap<>();
        List<String> descriptors = componentDescriptors();
        List<ServiceOption> options = providers(ServiceExtension.class, descriptors).stream()
                .flatMap(extension -> extension.options().stream())
                .toList();
        List<StackSource> sources = providers(StackSource.class, descriptors);
        for (String descriptor : descriptors) {
            Matcher name = COMMAND_NAME_PROPERTY.matcher(descriptor);
            Matcher type = IMPLEMENTATION_CLASS.matcher(descriptor);
            if (name.find() && type.find()) {
                Object command = instance(type.group(1), options);
                setStackSources(command, sources);
                models.put(name.group(1), new CommandModel(name.group(1), command, any -> List.of()));
            }
        }
        return models;
    }

    /** Returns the services of the distribution's plug-ins that add flags to commands. */
    private static <S> List<S> providers(Class<S> service, List<String> descriptors)
            throws ReflectiveOperationException {
        List<S> providers = new ArrayList<>();
        for (String descriptor : descriptors) {
            Matcher type = IMPLEMENTATION_CLASS.matcher(descriptor);
            if (descriptor.contains("<provide interface=\"" + service.getName() + "\"") && type.find()) {
                providers.add(service.cast(instance(type.group(1), List.of())));
            }
        }
        return providers;
    }

    /** Sets the fields that Declarative Services sets in the daemon. */
    private static void setStackSources(Object command, List<StackSource> sources) throws IllegalAccessException {
        for (Field field : command.getClass().getDeclaredFields()) {
            if (field.getGenericType().getTypeName().equals("java.util.List<" + StackSource.class.getName() + ">")) {
                field.setAccessible(true);
                field.set(command, sources);
            }
        }
    }

    private static List<String> componentDescriptors() throws IOException {
        List<String> descriptors = new ArrayList<>();
        ClassLoader loader = HelpTexts.class.getClassLoader();
        for (URL manifest : Collections.list(loader.getResources("META-INF/MANIFEST.MF"))) {
            for (String descriptorPath : componentDescriptorPaths(manifest)) {
                descriptors.add(text(loader.getResource(descriptorPath)));
            }
        }
        return descriptors;
    }

    private static List<String> componentDescriptorPaths(URL manifest) throws IOException {
        try (InputStream in = manifest.openStream()) {
            String header = new Manifest(in).getMainAttributes().getValue("Service-Component");
            return header == null ? List.of() : List.of(header.split("\\s*,\\s*"));
        }
    }

    private static String text(URL resource) throws IOException {
        try (InputStream in = resource.openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Creates a component whose dependencies are null, except for the service options. That is enough for help. */
    private static Object instance(String type, List<ServiceOption> options) throws ReflectiveOperationException {
        var constructor = Class.forName(type).getConstructors()[0];
        Class<?>[] parameters = constructor.getParameterTypes();
        Object[] arguments = new Object[parameters.length];
        for (int i = 0; i < parameters.length; i++) {
            if (parameters[i].getName().equals(SERVICE_OPTIONS_TYPE)) {
                arguments[i] = Proxy.newProxyInstance(
                        parameters[i].getClassLoader(),
                        new Class<?>[] {parameters[i]},
                        (self, method, any) -> method.getName().equals("all") ? options : List.of());
            }
        }
        return constructor.newInstance(arguments);
    }
}
