/** Installs Skep on hosts over SSH, and uninstalls it: {@code node create} and {@code node rm --wipe}. */
package org.skep.provisioning;
