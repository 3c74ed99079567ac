import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'long-list';

/** A number of pods that is too large for the first page of a list response. */
const MANY = 510;

journey(namespace, 'loads a list of pods that has several pages', {}, async ({ window, cluster }) => {
  const kubectl = (...args: readonly string[]): Promise<string> => cluster.must(['-n', namespace, ...args]);
  // No scheduler handles these pods, so they are cheap. They are listed before the pods of web.
  const bulk = statefulSet('bulk', MANY) as {
    spec: { podManagementPolicy?: string; template: { spec: object } };
  };
  bulk.spec.podManagementPolicy = 'Parallel';
  bulk.spec.template.spec = { ...bulk.spec.template.spec, schedulerName: 'none' };
  for (const set of [statefulSet('web', 2), bulk])
    await cluster.must(['-n', namespace, 'create', '-f', '-'], { input: JSON.stringify(set) });
  await kubectl('wait', 'statefulset/bulk', `--for=jsonpath={.status.replicas}=${MANY}`, '--timeout=120s');

  await window.openView('Kube Sets');
  await window.palette('Refresh');
  await window.until('bulk', `0/${MANY}`);
  await window.expand('web');
  await window.until('web-0', 'Ready');
  await window.expand('bulk');
  await window.until('Pending', `${MANY} pods`);
  await window.milestone('long-list');
  // kubectl would delete the pods one by one.
  await kubectl('delete', 'statefulset/bulk', '--cascade=orphan');
  await kubectl('delete', '--raw', `/api/v1/namespaces/${namespace}/pods?labelSelector=app%3Dbulk`);
});
