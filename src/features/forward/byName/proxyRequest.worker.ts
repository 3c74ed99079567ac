import { createHash, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import * as l10n from '@vscode/l10n';
import { UserError, type ErrorData } from '../../../base/errors.ts';
import type { Clock } from '../../../base/timers.ts';
import type { HttpExchange } from './httpExchange.worker.ts';

/** A client's request to connect to a host. Also provides the possible responses in the client's protocol. */
export interface ProxyRequest {
  readonly host: string;
  readonly port: number;
  /** The response to send before the pod's data. */
  readonly accepted: Buffer;
  rejected(error: ErrorData): Buffer;
  /** Present for plain HTTP requests. */
  readonly exchange?: HttpExchange | undefined;
}

/** Thrown when a client violates the protocol or has no valid password. */
export class InvalidClient extends UserError {
  readonly response: Buffer;

  constructor(message: string, response: Buffer) {
    super({ code: 'invalid', message });
    this.response = response;
  }
}

export function wrongPassword(response: Buffer): InvalidClient {
  return new InvalidClient(l10n.t('Rejected a client with a missing or wrong password'), response);
}

/** Checks the password in constant time. */
export function isPassword(text: Buffer, password: string): boolean {
  const hash = (value: string | Buffer): Buffer => createHash('sha256').update(value).digest();
  return timingSafeEqual(hash(text), hash(password));
}

const LINGER = 2_000; // ms for the client to read the response

/** Sends a final response. Drains the client's data, because unread data causes a reset that could overtake the response. */
export function endWith(socket: Socket, response: Buffer, clock: Clock): void {
  const timer = clock.after(LINGER, () => socket.resetAndDestroy());
  socket.once('close', () => timer.dispose());
  socket.resume().end(response);
}
