/** Deployments of an edited application without a new version. */
package io.quorate.tests.deploys;
