package org.skep.shell.commands.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Secret;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.Settings;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.DisabledBundles;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.extension.SetPluginSettingsRequest;
import org.skep.protocol.extension.SettingStatus;
import org.skep.shell.commands.completion.PluginNames;
import org.skep.shell.model.ContextualValues;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code plugin set}: lists or changes the replicated settings of a plug-in. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin set")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "set", description = "List or change the settings of a plugin")
public final class PluginSet implements ShellCommand, ContextualValues {

    private static final List<Column<SettingStatus>> COLUMNS = List.of(
            Column.of("NAME", "Name", SettingStatus::getName),
            Column.of(
                    "VALUE",
                    "Value",
                    setting -> setting.getSecret() && !setting.getIsDefault() ? "(secret)" : setting.getValue()),
            Column.of("DEFAULT", "Default", setting -> setting.getIsDefault() ? "yes" : "no"),
            Column.of("DESCRIPTION", "Description", SettingStatus::getHelp));

    @Parameters(
            index = "0",
            paramLabel = "PLUGIN",
            description = "Plugin name or ID",
            completionCandidates = PluginNames.class)
    private String reference;

    @Secret
    @Parameters(
            index = "1..*",
            paramLabel = "KEY=VALUE",
            description = "Settings to change; the value - is read from standard input")
    private List<String> assignments = new ArrayList<>();

    @Option(names = "--reset", paramLabel = "KEY", description = "Return a setting to its default")
    private List<String> resets = new ArrayList<>();

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;

    /** The plug-ins that have settings, including the built-in plug-ins. */
    @Reference(service = Settings.class, policy = ReferencePolicy.DYNAMIC)
    private final List<ServiceReference<Settings>> declarations = new CopyOnWriteArrayList<>();

    @Activate
    public PluginSet(@Reference Control control) {
        this.control = control;
    }

    @Override
    public List<String> valuesOf(ArgSpec argument, List<String> parameters) {
        if (parameters.isEmpty()) {
            return argument.isOption()
                    ? List.of()
                    : declarations.stream()
                            .flatMap(service -> Stream.ofNullable(service.getBundle()))
                            .map(Bundle::getSymbolicName)
                            .filter(name -> name.startsWith("org.skep."))
                            .map(name -> name.substring("org.skep.".length()))
                            .toList();
        }
        if (!argument.paramLabel().startsWith("KEY")) {
            return List.of();
        }
        try {
            return control.plugins().status(parameters.get(0)).getSettingsList().stream()
                    .map(setting -> setting.getName() + (argument.isOption() ? "" : "="))
                    .toList();
        } catch (SkepException e) {
            return List.of();
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (assignments.isEmpty() && resets.isEmpty()) {
            ExtensionStatus status = control.plugins().status(reference);
            if (!status.getDisabledName().isEmpty()) {
                throw DisabledBundles.error("cannot list the settings", status.getDisabledName());
            }
            return Outcome.table(COLUMNS, status.getSettingsList(), options);
        }
        SetPluginSettingsRequest.Builder request =
                SetPluginSettingsRequest.newBuilder().setPlugin(reference).addAllResets(resets);
        for (String assignment : assignments) {
            int equals = assignment.indexOf('=');
            if (equals < 1 || !assignment.substring(0, equals).matches("[\\w.-]+")) {
                // The error omits the argument, which may be a secret value.
                throw SkepException.user(
                        "INVALID_SETTING",
                        "a setting of plugin " + reference + " has no name or no value",
                        "use KEY=VALUE");
            }
            String key = assignment.substring(0, equals);
            String value = assignment.substring(equals + 1);
            request.putValues(key, value.equals("-") ? session.secret("Enter " + key + ": ") : value);
        }
        control.leader().call(leader -> leader.setPluginSettings(request.build()));
        // The entry for the command masks all parameters.
        session.audit(
                "plugin-set",
                Map.of(
                        "plugin", reference,
                        "set", String.join(",", request.getValuesMap().keySet()),
                        "reset", String.join(",", resets)));
        return Outcome.text(reference);
    }
}
