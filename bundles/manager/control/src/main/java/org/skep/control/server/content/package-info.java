/** Stores secrets and configs and their versions. "Content" means either of the two. */
package org.skep.control.server.content;
