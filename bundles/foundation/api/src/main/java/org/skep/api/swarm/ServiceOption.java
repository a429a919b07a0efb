package org.skep.api.swarm;

/**
 * An option of services, declared by a {@link ServiceExtension}. The option {@code schedule.timezone} has the flag
 * {@code --schedule-timezone}, the label {@code skep.schedule.timezone}, and the compose key {@code timezone} under
 * {@code x-skep.schedule}. In a compose file, a mapping in place of a value stands for {@code key=value,key=value}.
 *
 * @param name lower-case words, separated by dots
 * @param valueName the placeholder in help texts, such as {@code CRON}
 * @param composeKey a second path under {@code x-skep}, such as {@code routes}; otherwise the same as the name
 * @param impliesJob whether a new service with this option defaults to a replicated job that is not restarted
 */
public record ServiceOption(
        String name, Type type, String valueName, String help, String composeKey, boolean impliesJob) {

    /** The form of an option's flags and label. */
    public enum Type {
        /** One value. An empty value removes the option. */
        VALUE,
        /** A flag without a value. The label is {@code true}; {@code --NAME=false} removes the option. */
        SWITCH,
        /**
         * A repeatable flag, with {@code --NAME-add} and {@code --NAME-rm} for updates. The label has the values
         * separated by spaces, so a value cannot contain white space.
         */
        LIST
    }

    public ServiceOption {
        if (!name.matches("[a-z][a-z0-9.-]{0,62}")) {
            throw new IllegalArgumentException("invalid option name \"" + name + "\"");
        }
    }

    public static ServiceOption value(String name, String valueName, String help) {
        return new ServiceOption(name, Type.VALUE, valueName, help, name, false);
    }

    public static ServiceOption toggle(String name, String help) {
        return new ServiceOption(name, Type.SWITCH, "", help, name, false);
    }

    public static ServiceOption list(String name, String valueName, String help) {
        return new ServiceOption(name, Type.LIST, valueName, help, name, false);
    }

    public ServiceOption withComposeKey(String path) {
        return new ServiceOption(name, type, valueName, help, path, impliesJob);
    }

    public ServiceOption implyingJob() {
        return new ServiceOption(name, type, valueName, help, composeKey, true);
    }

    public String flag() {
        return "--" + name.replace('.', '-');
    }

    public String label() {
        return "skep." + name;
    }
}
