package org.skep.docker.json;

import org.skep.protocol.Privileges;
import org.skep.protocol.Privileges.AppArmorOpts;
import org.skep.protocol.Privileges.SELinuxContext;
import org.skep.protocol.Privileges.SeccompOpts;

/** Converts a container's security options to and from Docker API JSON. */
final class PrivilegesCodec {

    private static final Shape<SELinuxContext, SELinuxContext.Builder> SELINUX = Shape.of(
                    SELinuxContext::newBuilder, SELinuxContext.Builder::build)
            .put("Disable", Form.SWITCH, SELinuxContext::getDisable, SELinuxContext.Builder::setDisable)
            .put("User", Form.TEXT, SELinuxContext::getUser, SELinuxContext.Builder::setUser)
            .put("Role", Form.TEXT, SELinuxContext::getRole, SELinuxContext.Builder::setRole)
            .put("Type", Form.TEXT, SELinuxContext::getType, SELinuxContext.Builder::setType)
            .put("Level", Form.TEXT, SELinuxContext::getLevel, SELinuxContext.Builder::setLevel);

    private static final Shape<SeccompOpts, SeccompOpts.Builder> SECCOMP = Shape.of(
                    SeccompOpts::newBuilder, SeccompOpts.Builder::build)
            .put("Mode", Form.word(SeccompOpts.SeccompMode.class), SeccompOpts::getMode, SeccompOpts.Builder::setMode)
            .putIfNotEmpty("Profile", Form.BYTES, SeccompOpts::getProfile, SeccompOpts.Builder::setProfile);

    private static final Shape<AppArmorOpts, AppArmorOpts.Builder> APPARMOR = Shape.of(
                    AppArmorOpts::newBuilder, AppArmorOpts.Builder::build)
            .put(
                    "Mode",
                    Form.word(AppArmorOpts.AppArmorMode.class),
                    AppArmorOpts::getMode,
                    AppArmorOpts.Builder::setMode);

    static final Form<Privileges> FORM = Shape.of(Privileges::newBuilder, Privileges.Builder::build)
            .unsupported("CredentialSpec")
            .putIfPresent(
                    "SELinuxContext",
                    SELINUX.form(),
                    Privileges::hasSelinuxContext,
                    Privileges::getSelinuxContext,
                    Privileges.Builder::setSelinuxContext)
            .putIfPresent(
                    "Seccomp",
                    SECCOMP.form(),
                    Privileges::hasSeccomp,
                    Privileges::getSeccomp,
                    Privileges.Builder::setSeccomp)
            .putIfPresent(
                    "AppArmor",
                    APPARMOR.form(),
                    Privileges::hasApparmor,
                    Privileges::getApparmor,
                    Privileges.Builder::setApparmor)
            .put("NoNewPrivileges", Form.SWITCH, Privileges::getNoNewPrivileges, Privileges.Builder::setNoNewPrivileges)
            .form();

    private PrivilegesCodec() {}
}
