import * as vscode from 'vscode';
import { stateRequests } from '../state/protocol.ts';
import type { TargetDeps } from './findTarget.ui.ts';
import type { Overlays } from './overlays.ui.ts';

interface Deps extends Pick<TargetDeps, 'worker'> {
  readonly overlays: Overlays;
}

/** *Select Overlay* sets the overlay and namespace of a file's CodeLenses and commands, in this context. */
export async function selectOverlay({ overlays, worker }: Deps, file?: unknown): Promise<void> {
  if (!(file instanceof vscode.Uri)) return;
  const { context } = await worker.request(stateRequests.where);
  const use = await overlays.useOf(file, context);
  if (use.type !== 'deployed') return;
  const only = use.all.length === 1 && use.chosen?.asksNamespace ? use.chosen : undefined;
  const deployed = only ?? (await overlays.ask(file, use, context));
  if (deployed.asksNamespace) await overlays.askNamespace(deployed, worker, context);
}
