/** {@code node reboot}: drains and reboots nodes one at a time. */
package org.skep.reboot;
