import assert from 'node:assert/strict';
import { detectServer, type Server } from '../../../src/systems/server.ts';

export type Env = Readonly<Record<string, string>>;

export function container(image: string, env: Env = {}, more: object = {}): object {
  return { name: 'main', image, env: Object.entries(env).map(([name, value]) => ({ name, value })), ...more };
}

export function server(...args: Parameters<typeof container>): Server {
  const found = detectServer(container(...args));
  assert.ok(found, args[0]);
  return found;
}
