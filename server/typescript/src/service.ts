/** Finds a service's requests in the type `paths`, which openapi-typescript generates from its document. */

type Operations<Paths, Prefix extends string, Suffix extends string = ""> = {
  [Path in keyof Paths as Path extends `/api/v1/shards/${string}/${Prefix}/${infer Name}${Suffix}`
    ? Name
    : never]: Paths[Path] extends { post: infer Operation } ? Operation : never;
};

type Json<Body> = { content: { "application/json": Body } };
type Requests<Paths> = Operations<Paths, "commands"> & Operations<Paths, "queries">;
type Outboxes<Paths> = Operations<Paths, "outboxes", "/receive">;
type Answer<Operation> = Operation extends { responses: { 200: Json<infer Body> } } ? Body : never;
type Field<Body, Key extends string> = Key extends keyof Body ? Body[Key] : undefined;

export type CommandName<Paths> = keyof Operations<Paths, "commands"> & string;
export type QueryName<Paths> = keyof Operations<Paths, "queries"> & string;
export type OutboxName<Paths> = keyof Outboxes<Paths> & string;
/** The outboxes of captured tables. */
export type CaptureName<Paths> = keyof Operations<Paths, "outboxes", "/resend-rows"> & string;

/** The fields of a command or a query. */
export type RequestOf<Paths, Name extends string> =
  Field<Requests<Paths>, Name> extends { requestBody: Json<infer Body> } ? Body : Record<string, never>;

/** The result of a command or a query. It is `undefined` for Java's `Void`. */
export type ResultOf<Paths, Name extends string> = Field<Answer<Field<Requests<Paths>, Name>>, "result">;

/** An event of an outbox, with its id, key and receipt. */
export type OutboxEvent<Paths, Name extends string> =
  Answer<Field<Outboxes<Paths>, Name>> extends { events: (infer Event)[] } ? Event : never;
