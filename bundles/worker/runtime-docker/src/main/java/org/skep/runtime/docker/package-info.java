/** The runtime driver that runs tasks as containers of a Docker Engine. */
package org.skep.runtime.docker;
