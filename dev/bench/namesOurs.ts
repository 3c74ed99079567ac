import { nameRequests } from '../../src/features/forward/byName/protocol.ts';
import { requests } from '../../src/rpc/protocol.ts';
import { TestWorker } from '../../test/support/worker.ts';

// Runs Connect by Name in a separate process, like kubectl. Arguments: kubeconfig, namespace. Sends the proxy's port and password to the
// parent process.

const [kubeconfig = '', namespace = ''] = process.argv.slice(2);
const { client } = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
const { context } = await client.request(requests.where);
const { id, localPort: port } = await client.connectByName({ context, namespaces: [namespace], namespace });
const { username: userId, password } = await client.request(nameRequests.credentials, { id });
process.send?.({ host: '127.0.0.1', port, type: 5, userId, password });
process.on('disconnect', () => process.exit(0));
