import { nameRequests } from '../../src/features/forward/byName/protocol.ts';
import { TestWorker } from '../../test/support/worker.ts';
import { stateRequests } from '../../src/state/protocol.ts';

// Runs Connect by Name in a separate process, like kubectl. Arguments: kubeconfig, namespace. Sends the
// proxy's port and password to the parent process.

const [kubeconfig = '', namespace = ''] = process.argv.slice(2);
const { client, forwards } = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
const { context } = await client.request(stateRequests.where);
const { id, localPort: port } = await forwards.connectByName({ context, namespaces: [namespace], namespace });
const { username: userId, password } = await client.request(nameRequests.credentials, { id });
process.send?.({ host: '127.0.0.1', port, type: 5, userId, password });
process.on('disconnect', () => process.exit(0));
