// Posts the bytes that a trimmed pod retains. Runs in a thread, because the test runner allocates in the main
// heap.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { parentPort, workerData } from 'node:worker_threads';
import { trimPod } from '../../../../src/state/objects/trim.ts';

const texts = workerData as readonly string[];
setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
trimPod(JSON.parse(texts[0] ?? ''));
collect();
const before = process.memoryUsage().heapUsed;
const pods = texts.map((text) => trimPod(JSON.parse(text)));
collect();
parentPort?.postMessage((process.memoryUsage().heapUsed - before) / pods.length);
