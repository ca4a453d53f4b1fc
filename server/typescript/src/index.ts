export type {
  CallOptions,
  Client,
  ClientOptions,
  CommandOptions,
  FailOptions,
  LeaseOptions,
  QueryOptions,
  ReceiveOptions,
} from "./client.ts";
export { connect } from "./client.ts";
export { IndeterminateError, QuorateError, RefusalError, RejectedError } from "./errors.ts";
export type { CaptureName, CommandName, OutboxEvent, OutboxName, QueryName, RequestOf, ResultOf } from "./service.ts";
export type { TokenSource } from "./tokens.ts";
export type { Update } from "./watch.ts";
export type { Handler, WorkOptions } from "./worker.ts";
