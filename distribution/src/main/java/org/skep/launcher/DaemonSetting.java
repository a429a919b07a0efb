package org.skep.launcher;

/**
 * An unparsed setting.
 *
 * @param origin its source, such as {@code --ssh-addr} or {@code etc/skep.conf:12: ssh-addr}
 */
record DaemonSetting(SettingKey key, String value, String origin) {

    static DaemonSetting flag(SettingKey key, String value) {
        return new DaemonSetting(key, value, key.flag());
    }

    /** Returns a setting for one part of the value, to validate it separately. */
    DaemonSetting withValue(String part) {
        return new DaemonSetting(key, part, origin);
    }

    boolean isFlag() {
        return origin.startsWith("--");
    }

    StartException invalid(String reason) {
        return StartException.usage(message(reason));
    }

    /** Creates the error for a value that may become valid later, so that service managers retry. */
    StartException temporarilyInvalid(String reason) {
        return StartException.failed(message(reason), null);
    }

    private String message(String reason) {
        return origin + ": '" + value + "' " + reason;
    }
}
