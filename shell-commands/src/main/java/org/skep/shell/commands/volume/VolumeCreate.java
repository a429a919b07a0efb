package org.skep.shell.commands.volume;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.flag.UnsupportedFlags;
import org.skep.command.support.value.DriverOptions;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.shell.commands.ObjectLookup;
import org.skep.shell.commands.completion.VolumeDrivers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code volume create}: creates a named volume that tasks can mount on any node. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("volume create")
@Needs(Permission.MANAGE_VOLUMES)
@Command(name = "create", description = "Create a volume")
public final class VolumeCreate implements ShellCommand, Validatable {

    private static final String[] UNSUPPORTED_FLAGS = {
        "--availability",
        "--group",
        "--limit-bytes",
        "--required-bytes",
        "--scope",
        "--secret",
        "--sharing",
        "--topology-preferred",
        "--topology-required",
        "--type"
    };

    @Recorded
    @Parameters(arity = "0..1", paramLabel = "VOLUME", description = "Name of the volume (default: a random name)")
    private String name = "";

    /** The legacy way to set the name, which Docker still accepts. */
    @Recorded
    @Option(names = "--name", hidden = true, paramLabel = "VOLUME")
    private String legacyName = "";

    @Option(
            names = {"-d", "--driver"},
            paramLabel = "DRIVER",
            completionCandidates = VolumeDrivers.class,
            description = "Specify volume driver name (default local)")
    private String driver = "local";

    @Mixin
    private DriverOptions options = new DriverOptions();

    @Option(
            names = "--relocate",
            paramLabel = "POLICY",
            converter = RelocateConverter.class,
            description = RelocateConverter.DESCRIPTION + " (default copy)")
    private RelocatePolicy relocate = RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED;

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<WorkerVolumes> workerVolumes = new CopyOnWriteArrayList<>();

    private final Control control;
    private CommandSpec command;

    @Activate
    public VolumeCreate(@Reference Control control) {
        this.control = control;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
        UnsupportedFlags.add(spec, true, UNSUPPORTED_FLAGS);
    }

    @Override
    public void validate() {
        UnsupportedFlags.reject(command, UNSUPPORTED_FLAGS);
        if (!name.isEmpty() && !legacyName.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(),
                    "conflicting volume names " + legacyName + " and " + name + ": specify only one");
        }
        if (ifNotExists.isSet() && name.isEmpty() && legacyName.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--if-not-exists requires the name of the volume");
        }
    }

    @Override
    public Outcome run(Session session) {
        String volumeName = name.isEmpty() ? legacyName : name;
        VolumeSpec requested = VolumeSpec.newBuilder()
                .setAnnotations(options.annotations(volumeName))
                .setDriver(options.driver(driver))
                .setRelocate(relocate)
                .build();
        Optional<WorkerVolumes> worker = WorkerVolumes.ifWorker(workerVolumes);
        // Only the managers store a relocation policy.
        if (worker.isPresent() && relocate == RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED) {
            Volume volume = worker.get().create(requested, session);
            // A volume without a name is always new, and the engine adds a label.
            return volumeName.isEmpty() ? Outcome.text(Names.of(volume)) : report(volume, session);
        }
        Optional<Volume> existing = ifNotExists.existing(
                () -> new ObjectLookup<Volume>(control.volumes()::get, Names::of).find(volumeName));
        if (existing.isPresent()) {
            return report(existing.get(), session);
        }
        Volume volume = control.leader().call(leader -> leader.createVolume(requested));
        return Outcome.text(Names.of(volume));
    }

    /** Prints the name of a volume, and warns if the volume differs from the flags. */
    private Outcome report(Volume volume, Session session) {
        VolumeSpec spec = volume.getSpec();
        String volumeName = Names.of(volume);
        options.differences(spec.getAnnotations(), spec.getDriver(), driver)
                .addIf(
                        "--relocate",
                        relocate != RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED && relocate != spec.getRelocate())
                .warn(session, "volume " + volumeName, "see \"volume inspect " + volumeName + "\"");
        return Outcome.text(volumeName);
    }
}
