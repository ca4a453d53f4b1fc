/** Tests in a real browser: the topology page on node processes and on generated answers, and watchers behind load balancers. */
package io.quorate.tests.page;
