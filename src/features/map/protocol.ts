import { request, notification } from '../../rpc/messages.ts';
import type { MapContent, MapQuery, MapUpdate } from './map.ts';

export const mapRequests = {
  /** Returns the content of a map, or null if no cluster is selected. Its changes are pushed from now on. */
  openMap: request<MapQuery, MapContent | null>('map/open'),
  /** Returns the path of row keys from the root to the row that a tile or timeline represents. Empty if the row no longer exists. */
  mapRow: request<{ id: string; name: string }, readonly string[]>('map/row'),
};

/** Main to worker: a map was closed or hidden. */
export const mapClosed = notification<{ id: string }>('map/close');

export const mapChanged = notification<MapUpdate>('map/changed');
