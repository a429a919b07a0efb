/** Records where the data of volumes is, places tasks with their data, and plans the moves of a drain. */
package org.skep.scheduler.volume;
