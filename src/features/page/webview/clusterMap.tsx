import * as l10n from '@vscode/l10n';
import { useState } from 'preact/hooks';
import { timeText } from '../../../base/duration.ts';
import { visible } from '../../../base/visible.ts';
import type { Tile } from '../../map/map.ts';
import { tileStateText, tileText } from '../../map/mapText.ts';
import { NodeMap } from '../../map/webview/nodeMap.tsx';
import { labelText } from '../../map/webview/texts.ts';
import type { Tiles } from '../../map/webview/tiles.ts';
import { NodeLink, Pager } from './parts.tsx';
import { save, saved, send } from './vscode.ts';

const TABLE_SIZE = 50;

/** The height (px) above the tiles of the cluster's map. */
const HEADER_HEIGHT = 90;

/** The map of all nodes. Users with a screen reader get a table, unless they choose the map. */
export function ClusterMap({ tiles }: { tiles: Tiles }) {
  const [chosen, choose] = useState(saved().isTable);
  const isTable = chosen ?? document.body.classList.contains('vscode-using-screen-reader');
  const toggle = (): void => {
    save({ isTable: !isTable });
    choose(!isTable);
  };
  return (
    <>
      <h1 class="hidden">{l10n.t('Map of Nodes')}</h1>
      {tiles.denial && <p class="soft">{visible(tiles.denial)}</p>}
      <NodeMap
        tiles={tiles}
        renderTable={isTable ? () => <TileTable tiles={tiles} /> : undefined}
        title={tiles.contextLabel ? l10n.t('Nodes in {0}', visible(tiles.contextLabel)) : l10n.t('Nodes')}
        height={innerHeight - HEADER_HEIGHT}
        onOpen={(name) => send({ type: 'showNode', name })}
        onGroup={(groupBy) => send({ type: 'choose', groupBy })}
      >
        <button onClick={toggle}>{isTable ? l10n.t('Show as Map') : l10n.t('Show as Table')}</button>
      </NodeMap>
    </>
  );
}

function TileTable({ tiles }: { tiles: Tiles }) {
  const [wanted, move] = useState(0);
  const all = tiles.scene.names
    .flatMap((name) => tiles.all.get(name) ?? [])
    .filter((tile) => tiles.isShown(tile));
  const offset = wanted < all.length ? wanted : 0;
  const group = tiles.groupBy === '' ? [] : [labelText(tiles.groupBy)];
  const cells = (tile: Tile): readonly string[] => {
    const [state, details] = [tileStateText(tile.state), tileText(tile)];
    const since = tile.since === undefined ? '' : timeText(tile.since);
    return [...group.map(() => visible(tile.group ?? '')), state, since, details === state ? '' : details];
  };
  return (
    <>
      {all.length > TABLE_SIZE && (
        <Pager offset={offset} size={TABLE_SIZE} count={all.length} onMove={move} />
      )}
      <table class="nodes" aria-label={l10n.t('Nodes')}>
        <thead>
          <tr>
            {[
              l10n.t('Node'),
              ...group,
              l10n.t('State'),
              l10n.t('Since'),
              l10n.t('Details'),
              l10n.t('Kernel'),
              l10n.t('Kubelet'),
            ].map((title) => (
              <th>{title}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {all.slice(offset, offset + TABLE_SIZE).map((tile) => (
            <tr key={tile.name}>
              <td>
                <NodeLink name={tile.name} />
              </td>
              {cells(tile).map((text) => (
                <td>{text}</td>
              ))}
              <td>{visible(tile.kernel ?? '')}</td>
              <td>{visible(tile.kubelet ?? '')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
