/**
 * The files of the topology page. The page runs in the browser and uses only the HTTP API, so these files hold no data of the
 * cluster and need no authorization. The page's path is stable.
 */
package io.quorate.server.ui;
