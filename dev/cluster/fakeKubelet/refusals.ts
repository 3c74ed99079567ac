import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const gate = 'TranslateStreamCloseWebsocketRequests';

/**
 * Returns the flag that lets clients see how a kubelet refuses a command. Otherwise, the API server accepts
 * the WebSocket first, and the refusal looks like a command that has failed. Returns undefined since
 * Kubernetes 1.38, where the feature gate is locked.
 */
export async function flagForRefusals(apiServer: string): Promise<string | undefined> {
  const { stdout } = await promisify(execFile)(apiServer, ['--help']);
  return stdout.includes(`${gate}=`) ? `--feature-gates=${gate}=false` : undefined;
}
