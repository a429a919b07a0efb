package org.skep.volumes.restic;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.util.ChildProcess;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.Names;

/** Checks that this host can back up and restore data. */
@Component
public final class ResticCheck implements HostCheck {

    private final ManagerStore store;

    @Activate
    public ResticCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "restic";
    }

    @Override
    public boolean isUsed() {
        return store.findStore().stream()
                .flatMap(local -> local.view().secrets().all().stream())
                .anyMatch(secret -> Names.of(secret).startsWith(BackupTargets.secretName("")));
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        Optional<Path> restic = ChildProcess.find("restic");
        Optional<String> problem = restic.isPresent()
                ? ChildProcess.checkVersion(restic.get(), "version", "0.14.0")
                : Optional.of("restic is not installed");
        return problem.stream()
                .map(text -> Finding.error(
                        text,
                        "Backups and restores fail on this node.",
                        "Install the package restic. If that version is too old, run \"restic self-update\"."))
                .toList();
    }
}
