/**
 * Backs up and restores a whole cluster; start with {@link io.quorate.failover.backup.Backups}. A backup counts only once its manifest is
 * written, and is never changed afterwards. The work blocks, and holds only a few objects of up to 8 MiB at a time.
 */
package io.quorate.failover.backup;
