import { RejectedError } from "./errors.ts";
import { Timeout, until } from "./time.ts";

/**
 * A token, or a function that is asked before each request and returns the present one. `renew` is true if a node has
 * just refused that token. `undefined` makes the request anonymous.
 */
export type TokenSource = string | ((request: { renew: boolean }) => Token | Promise<Token>);

type Token = string | undefined;

export const NO_TOKEN = "NO_TOKEN";
const SOURCE_TIMEOUT_MILLIS = 30_000;

/** The tokens of one client. At most one renewal runs at a time, because a refresh token may work only once. */
export class Tokens {
  readonly #source: TokenSource | undefined;
  #renewal: Promise<Token> | undefined;

  constructor(source: TokenSource | undefined) {
    this.#source = source;
  }

  current(): Promise<Token> {
    return this.#renewal ?? this.#ask(false);
  }

  /** Asks for a renewal only if no other token has come in the meantime. */
  async replace(refused: Token): Promise<{ token: Token; renewed: boolean }> {
    const renewed = this.#renewal !== undefined;
    const token = await this.current();
    if (token !== refused) return { token, renewed };
    this.#renewal ??= this.#ask(true).finally(() => {
      this.#renewal = undefined;
    });
    return { token: await this.#renewal, renewed: true };
  }

  async #ask(renew: boolean): Promise<Token> {
    const source = this.#source;
    if (typeof source !== "function") return checked(source);
    const timeout = new Timeout(SOURCE_TIMEOUT_MILLIS);
    try {
      return checked(await until(timeout.signal, Promise.resolve(source({ renew }))));
    } catch (cause) {
      throw new RejectedError(NO_TOKEN, `the token function has failed: ${cause}`, { cause });
    } finally {
      timeout.close();
    }
  }
}

/** The error of `fetch` for a bad header would show the token. */
function checked(token: Token): Token {
  if (token !== undefined && (typeof token !== "string" || !/^\s*[!-~]+\s*$/.test(token))) {
    throw new TypeError("a token must be a string of printable ASCII characters without spaces");
  }
  return token?.trim();
}

/**
 * The tokens of one call or watch, which all belong to one user. Each user has their own idempotency keys, so a repeat
 * under another user's token would apply a command again, and in the wrong name.
 */
export class Caller {
  readonly #tokens: Tokens;
  #user: string | undefined;
  #token: Token;
  /** The node's answer to `#token`, while that waits to be replaced. */
  #refusal: Error | undefined;
  #refusalsInARow = 0;
  #renewed = false;

  constructor(tokens: Tokens) {
    this.#tokens = tokens;
  }

  /** Returns the header for the next attempt. */
  async authorization(signal: AbortSignal): Promise<Record<string, string>> {
    const { token, renewed } = this.#refusal
      ? await until(signal, this.#tokens.replace(this.#token))
      : { token: await until(signal, this.#tokens.current()), renewed: false };
    if (this.#refusal && token === this.#token) throw this.#refusal;
    const user = userOf(token);
    this.#user ??= user;
    if (user !== this.#user) {
      throw new RejectedError("USER_CHANGED", "the user has signed out or changed since the request began");
    }
    this.#token = token;
    this.#renewed = renewed;
    this.#refusal = undefined;
    return token === undefined ? {} : { Authorization: `Bearer ${token}` };
  }

  /** Takes a 401, and throws it if the token has just been renewed. One that was merely newer may have expired too. */
  refused(error: Error): void {
    if (this.#renewed || ++this.#refusalsInARow > 2) throw error;
    this.#refusal = error;
  }

  /** The token has not been refused, so a later 401 gets another renewal. */
  notRefused(): void {
    this.#renewed = false;
    this.#refusalsInARow = 0;
  }
}

/** Tokens that do not show their user all count as the same one. */
function userOf(token: Token): string {
  if (token === undefined) return "anonymous";
  if (token.startsWith("dev:")) return token.replace(/;.*/, "");
  try {
    const [, claims = ""] = token.split(".");
    const { iss, sub } = JSON.parse(atob(claims.replaceAll("-", "+").replaceAll("_", "/")));
    return JSON.stringify([iss, sub]);
  } catch {
    return "opaque";
  }
}
