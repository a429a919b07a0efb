@echo off
rem The client for a remote swarm, on Windows. JAVA_HOME selects the JVM, and SKEP_OPTS adds JVM options.
setlocal DisableDelayedExpansion
set "skep_java=java"
if defined JAVA_HOME set "skep_java=%JAVA_HOME%\bin\java"
set "skep_home=%~dp0.."
"%skep_java%" -XX:+UseSerialGC -Xmx128m -XX:-UsePerfData --enable-native-access=ALL-UNNAMED ^
    -Dslf4j.internal.verbosity=ERROR -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider ^
    -Dorg.apache.sshd.security.registrars=none %SKEP_OPTS% ^
    -cp "%skep_home%\lib\*;%skep_home%\lib\clients\*;%skep_home%\bundles\02-libraries\*;%skep_home%\bundles\03-state\*;%skep_home%\bundles\07-commands\*;%skep_home%\bundles\08-shell\*" ^
    org.skep.launcher.ClientLauncher %*
exit /b %ERRORLEVEL%
