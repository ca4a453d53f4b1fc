// The compiler checks this file, and nothing runs it.
import type { Client, CommandName, OutboxName, QueryName, ResultOf } from "../src/index.ts";
import type { paths } from "./notes.d.ts";

type Note = { topic: string; owner: string; number: string; text: string };
type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
type AllTrue<Checks extends true[]> = Checks;

export type Checks = AllTrue<
  [
    Same<CommandName<paths>, "Add" | "Clear">,
    Same<QueryName<paths>, "Mine" | "First" | "Find" | "Count">,
    Same<OutboxName<paths>, "added">,
    Same<ResultOf<paths, "Add">, Note>,
    Same<ResultOf<paths, "Clear">, undefined>,
    Same<ResultOf<paths, "Find">, Note | null | undefined>,
    Same<ResultOf<paths, "Count">, number>,
  ]
>;

export async function use(notes: Client<paths>): Promise<void> {
  (await notes.command("Add", { topic: "t", text: "x" })) satisfies Note;
  (await notes.commandResponse("Add", { topic: "t", text: "x" })).result satisfies Note;
  (await notes.receive("added")).map((event) => event.value) satisfies Note[];
  for await (const update of notes.watch("Mine", { topic: "t" })) {
    // @ts-expect-error Only a live update has a result.
    update.result;
    if (update.state === "live") update.result satisfies Note[];
  }
  // @ts-expect-error A query is not a command.
  await notes.command("Mine", { topic: "t" });
  // @ts-expect-error A command cannot be watched.
  notes.watch("Add", { topic: "t", text: "x" });
  // @ts-expect-error A field is missing.
  await notes.command("Add", { topic: "t" });
  // @ts-expect-error A field is unknown.
  await notes.command("Clear", { topic: "t", text: "x" });
  // @ts-expect-error This query has no fields.
  await notes.query("Count", { topic: "t" });
  // @ts-expect-error A long is a string.
  await notes.query("Find", { topic: "t", number: 1 });
  await notes.work("added", (event, signal) => [event.value satisfies Note, signal.aborted]);
  // @ts-expect-error This outbox captures no table.
  await notes.resendRows("added");
  // @ts-expect-error There is no such outbox.
  await notes.receive("removed");
  // @ts-expect-error The result has another type.
  (await notes.query("Count", {})) satisfies string;
}
