interface Details extends ErrorOptions {
  status?: number | undefined;
  callId?: string | undefined;
}

/** A call or a watch has failed. The subclass says whether it has changed anything. */
export abstract class QuorateError extends Error {
  /** The name of the error, for programs. An application's own codes are in lower case. */
  readonly code: string;
  /** The HTTP status, if there was an answer. */
  readonly status: number | undefined;
  /** The id by which `quorate tables requests --id` finds the last attempt, if a node has answered it. */
  readonly callId: string | undefined;

  constructor(code: string, message: string, details: Details = {}) {
    super(message, details);
    this.code = code;
    this.status = details.status;
    this.callId = details.callId;
  }
}

/** The handler has refused the request, and nothing has changed. */
export class RefusalError extends QuorateError {
  override readonly name = "RefusalError";
}

/** The request was not accepted or not answered, and this call has changed nothing. */
export class RejectedError extends QuorateError {
  override readonly name = "RejectedError";
}

/** The change may have happened, or may still happen. `cause` has the last failure. */
export class IndeterminateError extends QuorateError {
  override readonly name = "IndeterminateError";
  /** Repeat the command with this key to learn its outcome. An acknowledgement has none, and can simply be repeated. */
  readonly idempotencyKey: string | undefined;

  constructor(idempotencyKey: string | undefined, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const callId = cause instanceof QuorateError ? cause.callId : undefined;
    super("INDETERMINATE", `the change may or may not have happened: ${reason}`, { cause, callId });
    this.idempotencyKey = idempotencyKey;
  }
}
