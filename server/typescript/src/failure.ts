import { RefusalError, RejectedError } from "./errors.ts";

/** What one attempt has come to, if not to a result. */
export interface Failure {
  /** It is thrown as it is only if no attempt was `uncertain`. */
  readonly error: RefusalError | RejectedError;
  /** Whether another attempt may succeed. */
  readonly temporary: boolean;
  /** Whether a change may have happened. */
  readonly uncertain: boolean;
  readonly retryAfterMillis?: number;
}

/** The body of a node's error. */
export interface Problem {
  status: number;
  code: string;
  detail: string;
  outcome?: "rejected" | "indeterminate";
  callId?: string;
}

const TEMPORARY = new Set([408, 429, 500, 502, 503, 504]);
const NOT_CONNECTED = new Set<unknown>(["ECONNREFUSED", "ENOTFOUND"]);

export function ofProblem({ status, code, detail, outcome, callId }: Problem): Failure {
  if (status === 409 && (code === "REFUSED" || code === code.toLowerCase())) {
    return { error: new RefusalError(code, detail, { status, callId }), temporary: false, uncertain: false };
  }
  return {
    error: new RejectedError(code, detail, { status, callId }),
    temporary: code === "CONFLICT" || (TEMPORARY.has(status) && code !== "QUERY_FAILED"),
    uncertain: outcome === undefined ? status >= 500 : outcome !== "rejected",
  };
}

/** The answer may be a proxy's, whose 503 does not promise that nothing has changed. */
export async function ofResponse(response: Response): Promise<Failure> {
  const { status, headers } = response;
  const text = await response.text();
  const problem: Partial<Problem> = hasType(response, "application/problem+json") ? JSON.parse(text) : {};
  const retryAfter = headers.get("Retry-After") ?? "";
  const retryAfterMillis = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - Date.now();
  return {
    ...ofProblem({ code: `HTTP_${status}`, detail: `${response.url} answered ${status}`, ...problem, status }),
    retryAfterMillis: retryAfterMillis || 0,
  };
}

/** Only Node.js tells that a request has never left. A browser does not even tell a refused origin from a dead node. */
export function ofSilence(node: string, cause: unknown): Failure {
  const inner = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
  const reason = inner instanceof Error ? inner.message : String(inner);
  return {
    error: new RejectedError("NO_ANSWER", `no answer from ${node}: ${reason}`, { cause }),
    temporary: true,
    uncertain: !(inner instanceof Error && "code" in inner && NOT_CONNECTED.has(inner.code)),
  };
}

export function hasType(response: Response, type: string): boolean {
  return response.headers.get("Content-Type")?.startsWith(type) ?? false;
}
