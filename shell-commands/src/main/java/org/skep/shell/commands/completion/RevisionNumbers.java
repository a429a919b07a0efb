package org.skep.shell.commands.completion;

import java.util.stream.LongStream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;

/** The revision numbers that services can roll back to. */
@Component(service = Candidates.class)
public final class RevisionNumbers extends NameCandidates {

    @Activate
    public RevisionNumbers(@Reference Control control) {
        super(() -> control.services().list().stream()
                .flatMap(service -> LongStream.range(1, service.getRevision()).mapToObj(String::valueOf))
                .toList());
    }
}
