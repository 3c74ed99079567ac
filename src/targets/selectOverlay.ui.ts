import * as vscode from 'vscode';
import type { Overlays } from './overlays.ui.ts';

/** *Select Overlay* sets the overlay that the CodeLenses and commands of a file are about. */
export async function selectOverlay({ overlays }: { overlays: Overlays }, file?: unknown): Promise<void> {
  if (!(file instanceof vscode.Uri)) return;
  const use = await overlays.useOf(file);
  if (use.type === 'overlays') await overlays.ask(file, use);
}
