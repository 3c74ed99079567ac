import * as vscode from 'vscode';
import { reachableAddress } from './external.ui.ts';
import { singleForwardsOf } from './stopForward.ui.ts';
import type { MakeCommand } from '../../host/command.ts';

export const copyForwardAddress: MakeCommand = () => ({
  id: 'kubesets.copyForwardAddress',
  async run(...args) {
    const forwards = singleForwardsOf(args);
    if (forwards.length === 0) return;
    const addresses = await Promise.all(
      forwards.map(({ address, localPort }) => reachableAddress(address, localPort)),
    );
    await vscode.env.clipboard.writeText(addresses.join('\n'));
  },
});
