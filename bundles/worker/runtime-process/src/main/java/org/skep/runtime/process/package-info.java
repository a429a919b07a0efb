/** The runtime driver that runs tasks as host processes. An operator must select it explicitly. */
package org.skep.runtime.process;
