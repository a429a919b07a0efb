/** The series of resource usage of services and nodes. */
package org.skep.history.usage;
