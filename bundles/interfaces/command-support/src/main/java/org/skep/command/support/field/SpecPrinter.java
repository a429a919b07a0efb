package org.skep.command.support.field;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.skep.command.support.KeyValueLayout;
import org.skep.protocol.ServiceSpec;

/** Prints a service spec for {@code --pretty}, one section at a time. */
public record SpecPrinter(ServiceSpec spec) {

    /** The {@code --pretty} field labels in Docker's order. Other fields follow in declaration order. */
    private static final List<String> ORDER = List.of("""
        Image,Command,Args,Env,Dir,Init,User,Groups,Hostname,TTY,ReadOnly,Hosts,DNS,DNS options,DNS search,\
        Isolation,OomScoreAdj,StopSignal,StopGracePeriod,Constraints,Preferences,Parallelism,Condition,Delay,\
        On failure,Interval,Retries,StartPeriod,StartInterval,Timeout\
        """.split(","));

    /** Returns a printer for the fields under a heading. */
    public Consumer<KeyValueLayout> section(String heading) {
        return layout -> ServiceFields.ALL.stream()
                .filter(setting -> setting.line().heading().equals(heading))
                .sorted(Comparator.comparingInt(setting -> rank(setting.line().label())))
                .forEach(setting -> setting.print(spec, layout));
    }

    private static int rank(String label) {
        int index = ORDER.indexOf(label);
        return index < 0 ? ORDER.size() : index;
    }
}
