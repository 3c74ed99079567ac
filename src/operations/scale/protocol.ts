import { request } from '../../rpc/messages.ts';
import type { SetChange } from '../plan/protocol.ts';

export const scaleRequests = {
  scaleSet: request<SetChange & { from: number; to: number }, void>('set/scale'),
};
