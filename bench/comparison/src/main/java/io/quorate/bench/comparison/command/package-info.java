/** The commands that compare Quorate with other systems. */
package io.quorate.bench.comparison.command;
