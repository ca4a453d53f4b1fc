/** The topology page in a real browser: on node processes, and on generated answers for states that are costly to produce. */
package io.quorate.tests.page;
