package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.channel.Channels;
import org.skep.api.command.Candidates;

/** Completes the types of notifiers. */
@Component(service = Candidates.class)
public final class ChannelTypes extends Candidates {

    private final Channels channels;

    @Activate
    public ChannelTypes(@Reference Channels channels) {
        this.channels = channels;
    }

    @Override
    protected List<String> values() {
        return channels.types();
    }
}
