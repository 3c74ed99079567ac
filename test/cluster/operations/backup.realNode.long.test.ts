import { after, before, describe, test } from 'node:test';
import { type Cluster, startCluster } from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { mongo } from '../../../dev/cluster/realNode/images/mongo/image.ts';
import { mysql as mysqlImage } from '../../../dev/cluster/realNode/images/mysql/image.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { mysql } from '../../../src/manifests/scaffold/mysql.ts';
import { skip } from '../realNodeSupport.ts';
import { Installation } from './backupSupport.ts';

const sql = (text: string) => (host: string, password: string) => [
  'mysql',
  '-h',
  host,
  '-u',
  'app',
  `-p${password}`,
  '-Nse',
  text,
  'app',
];

const script = (text: string) => (host: string, password: string) => [
  'mongosh',
  `mongodb://root:${password}@${host}/shop?authSource=admin&replicaSet=rs0&w=majority`,
  '--quiet',
  '--eval',
  text,
];

const cases = [
  [
    mysql(),
    1,
    sql(
      'CREATE TABLE IF NOT EXISTS orders (n int PRIMARY KEY); REPLACE INTO orders VALUES (7); SELECT n FROM orders',
    ),
    sql('SELECT n FROM orders'),
  ],
  [
    mongodb(),
    3,
    script('db.orders.replaceOne({}, {n: 7}, {upsert: true}); db.orders.findOne().n'),
    script('db.orders.findOne().n'),
  ],
] as const;

describe('Back Up and Restore with real databases', { skip }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await startCluster({ nodes: 0, realNode: true, images: [busybox, mongo, mysqlImage] });
  });
  after(() => cluster.stop());

  for (const [system, members, write, read] of cases) {
    test(`${system.title} has its rows after its namespace was lost`, async (t) => {
      const database = new Installation(t, cluster, system, `backup-${system.id}`, 'db', members);
      await database.install();
      await database.assertAnswer(write, '7');
      const folder = await database.backUp();
      await database.lose();
      await database.install();
      await database.restore(folder);
      await database.assertAnswer(read, '7');
    });
  }
});
