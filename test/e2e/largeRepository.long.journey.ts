import { change, errors } from './findings.ts';
import { journey } from './journey.ts';

const APPS = 1250;
const service = (port: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n    - port: ${port}\n`;

const files: Record<string, string> = {};
for (let i = 0; i < APPS; i++) {
  files[`apps/${i}/base/kustomization.yaml`] = 'resources: [service.yaml]\n';
  files[`apps/${i}/base/service.yaml`] = service('80');
  files[`apps/${i}/prod/kustomization.yaml`] =
    'resources: [../base]\npatches: [{path: port.yaml, target: {kind: Service}}]\n';
  files[`apps/${i}/prod/port.yaml`] = '- op: replace\n  path: /spec/ports/0/port\n  value: 8080\n';
}

journey(
  'large-repository',
  'finds the overlay of a patch among 5,000 files',
  { files, newWindow: 'trusted' },
  async ({ window }) => {
    for (let i = 50; i < APPS; i += 100) {
      const patch = `apps/${i}/prod/port.yaml`;
      await window.openFile(patch);
      await change(window, '8080', '80808');
      await errors(window, new RegExp(`^${patch}: 80808: `, 'm'));
    }
  },
);
