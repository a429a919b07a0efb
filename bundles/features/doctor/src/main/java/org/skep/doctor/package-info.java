/** The commands {@code doctor} and {@code node logs}, and the checks of the JVM. */
package org.skep.doctor;
