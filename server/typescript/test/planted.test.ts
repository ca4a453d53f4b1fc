import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

const ROOT = join(import.meta.dirname, "..");
const BUGS = [
  {
    bug: "a worker that continues after a lost lease",
    file: "worker.ts",
    right: "!lease.usable || began",
    wrong: "began",
    caughtBy: "once it is lost",
  },
  {
    bug: "a new key for each attempt",
    file: "call.ts",
    right: '"Idempotency-Key": call.idempotencyKey',
    wrong: '"Idempotency-Key": crypto.randomUUID()',
    caughtBy: "under one key",
  },
  {
    bug: "an outcome that only the last attempt decides",
    file: "call.ts",
    right: "uncertain ||=",
    wrong: "uncertain =",
    caughtBy: "after a broken connection",
  },
  {
    bug: "a result that is shared with the stream",
    file: "watch.ts",
    right: "structuredClone(",
    wrong: "(",
    caughtBy: "never change each other's results",
  },
];

for (const { bug, file, right, wrong, caughtBy } of BUGS) {
  test(`the tests catch ${bug}`, () => {
    using copy = mkdtempDisposableSync(join(tmpdir(), "quorate-planted-"));
    for (const part of ["package.json", "src", "test"]) {
      cpSync(join(ROOT, part), join(copy.path, part), { recursive: true });
    }
    symlinkSync(join(ROOT, "node_modules"), join(copy.path, "node_modules"));
    const path = join(copy.path, "src", file);
    const source = readFileSync(path, "utf8");
    assert.ok(source.includes(right), `adapt the patch: ${file} no longer has ${right}`);
    writeFileSync(path, source.replace(right, wrong));
    const options = ["--test", "--test-isolation=none", `--test-name-pattern=${caughtBy}`];
    const run = spawnSync(
      process.execPath,
      [...options, "test/calls.test.ts", "test/watch.test.ts", "test/worker.test.ts"],
      {
        cwd: copy.path,
        encoding: "utf8",
        timeout: 50_000,
      },
    );
    assert.match(run.stdout, /AssertionError/);
  });
}
