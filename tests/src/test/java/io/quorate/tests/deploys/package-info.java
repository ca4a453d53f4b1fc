/** Deployments of an edited application without a new version. API: internal. */
package io.quorate.tests.deploys;
