package org.skep.launcher;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The command line of {@code skepd}, with one flag for each {@link SettingKey}. Values are kept as text; {@link NodeConfigParser}
 * validates them.
 */
@Command(
        name = "skepd",
        sortOptions = false,
        usageHelpAutoWidth = true,
        modelTransformer = SkepdFlags.SettingOptions.class,
        description = "Runs this host as a node of a swarm, in the foreground.",
        footer = {
            "",
            "These options can also be set in etc/skep.conf, one 'key = value' per line. Flags take precedence."
        })
final class SkepdFlags {

    @Option(names = "--help", usageHelp = true, description = "Show this help and exit")
    private boolean help;

    @Option(names = "--version", description = "Show the version and exit")
    private boolean version;

    @Option(names = "--check", description = "Check the settings, show the version and exit")
    private boolean check;

    @Spec
    private CommandSpec spec;

    boolean help() {
        return help;
    }

    boolean version() {
        return version;
    }

    boolean check() {
        return check;
    }

    /** Returns the settings from {@code etc/skep.conf}, followed by the flags, so that the flags take precedence. */
    List<DaemonSetting> appendTo(List<DaemonSetting> fileSettings) {
        List<DaemonSetting> settings = new ArrayList<>(fileSettings);
        for (SettingKey key : SettingKey.values()) {
            spec.findOption(key.flag()).stringValues().forEach(value -> settings.add(DaemonSetting.flag(key, value)));
        }
        return settings;
    }

    /** Adds an option for each setting. */
    static final class SettingOptions implements IModelTransformer {

        @Override
        public CommandSpec transform(CommandSpec flags) {
            for (SettingKey key : SettingKey.values()) {
                flags.addOption(OptionSpec.builder(key.flag())
                        .type(key.isRepeatable() ? List.class : String.class)
                        .auxiliaryTypes(String.class)
                        .paramLabel(key.valueLabel())
                        .description(key.description())
                        .build());
            }
            return flags;
        }
    }
}
