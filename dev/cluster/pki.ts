// The certificate library requires that this module is imported first.
import 'reflect-metadata';
import type { webcrypto } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  Name,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';

const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const rsa = {
  name: 'RSASSA-PKCS1-v1_5',
  hash: 'SHA-256',
  modulusLength: 2048,
  publicExponent: new Uint8Array([1, 0, 1]),
} as const;
const keyAlgorithms = {
  'P-256': ecdsa,
  'P-521': { ...ecdsa, namedCurve: 'P-521' },
  'RSA-1024': { ...rsa, modulusLength: 1024 },
  'RSA-2048': rsa,
  Ed25519: { name: 'Ed25519' },
} as const;
const day = 24 * 3600 * 1000;

/**
 * The subject of a certificate. Kubernetes reads the user from the common name and the groups from the
 * organizations.
 */
export interface Subject {
  readonly name: string;
  readonly groups?: readonly string[];
  readonly dnsNames?: readonly string[];
  readonly addresses?: readonly string[];
  /** Makes an intermediate CA. To issue certificates with it, name its file `<subfolder>/ca`. */
  readonly isAuthority?: boolean;
  readonly isExpired?: boolean;
  /** Adds the obsolete extension `nsCertType = client`, which OpenSSL checks and Go ignores. */
  readonly isNetscapeClient?: boolean;
  /** Adds a key usage without `digitalSignature`, which BoringSSL requires and Go doesn't. */
  readonly isOnlyForEncryption?: boolean;
  /** The default is P-256. */
  readonly key?: keyof typeof keyAlgorithms;
}

/** The paths of a certificate (`.crt`) and its key (`.key`), both in PEM format. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

export function certificateFiles(folder: string, file: string): CertificateFiles {
  return { cert: join(folder, `${file}.crt`), key: join(folder, `${file}.key`) };
}

async function writeKey(path: string, key: webcrypto.CryptoKey): Promise<void> {
  const der = await crypto.subtle.exportKey('pkcs8', key);
  await writeFile(path, PemConverter.encode(der, 'PRIVATE KEY'), { mode: 0o600 });
}

async function readSigningKey(path: string): Promise<webcrypto.CryptoKey> {
  const [der] = PemConverter.decode(await readFile(path, 'utf8'));
  return crypto.subtle.importKey('pkcs8', der as ArrayBuffer, ecdsa, false, ['sign']);
}

function serial(): string {
  return Buffer.from(crypto.getRandomValues(new Uint8Array(8)))
    .toString('hex')
    .replace(/^./, '1');
}

/** Writes `ca.crt` and `ca.key` of a new certificate authority to `folder`. */
export async function createAuthority(folder: string): Promise<void> {
  const keys = await crypto.subtle.generateKey(ecdsa, true, ['sign', 'verify']);
  const now = Date.now();
  const cert = await X509CertificateGenerator.createSelfSigned({
    serialNumber: serial(),
    name: 'CN=kube-sets-test-ca',
    notBefore: new Date(now - day),
    notAfter: new Date(now + 365 * day),
    signingAlgorithm: ecdsa,
    keys,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.digitalSignature, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  const files = certificateFiles(folder, 'ca');
  await writeFile(files.cert, cert.toString('pem'));
  await writeKey(files.key, keys.privateKey);
}

/**
 * Returns the CA in `folder` as PEM, with the same name and key, but expired or not valid yet.
 * @param issuerFolder the folder of the CA that has signed an intermediate one
 */
export async function copyAuthority(
  folder: string,
  validity: 'past' | 'future',
  issuerFolder = folder,
): Promise<string> {
  const ca = certificateFiles(folder, 'ca');
  const { subjectName, issuerName, publicKey, extensions } = new X509Certificate(
    await readFile(ca.cert, 'utf8'),
  );
  const start = Date.now() + (validity === 'past' ? -400 : 300) * day;
  const copy = await X509CertificateGenerator.create({
    serialNumber: serial(),
    subject: subjectName,
    issuer: issuerName,
    notBefore: new Date(start),
    notAfter: new Date(start + 365 * day),
    signingAlgorithm: ecdsa,
    publicKey,
    signingKey: await readSigningKey(certificateFiles(issuerFolder, 'ca').key),
    extensions,
  });
  return `${copy.toString('pem')}\n`;
}

/**
 * Writes a certificate (`<file>.crt`) and key (`<file>.key`) for a server or client. The CA in `folder` signs
 * the certificate.
 */
export async function issueCertificate(
  folder: string,
  file: string,
  subject: Subject,
): Promise<CertificateFiles> {
  const ca = certificateFiles(folder, 'ca');
  const issuer = new X509Certificate(await readFile(ca.cert, 'utf8'));
  const signingKey = await readSigningKey(ca.key);
  const algorithm: webcrypto.Algorithm = keyAlgorithms[subject.key ?? 'P-256'];
  const keys = (await crypto.subtle.generateKey(algorithm, true, [
    'sign',
    'verify',
  ])) as webcrypto.CryptoKeyPair;
  const now = Date.now() - (subject.isExpired ? 400 * day : 0);
  const alternatives = [
    ...(subject.dnsNames ?? []).map((value) => ({ type: 'dns' as const, value })),
    ...(subject.addresses ?? []).map((value) => ({ type: 'ip' as const, value })),
  ];
  const cert = await X509CertificateGenerator.create({
    serialNumber: serial(),
    subject: new Name([...(subject.groups ?? []).map((group) => ({ O: [group] })), { CN: [subject.name] }]),
    issuer: issuer.subjectName,
    notBefore: new Date(now - day),
    notAfter: new Date(now + 365 * day),
    signingAlgorithm: ecdsa,
    publicKey: keys.publicKey,
    signingKey,
    extensions: [
      await AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      ...(subject.isAuthority ? [new BasicConstraintsExtension(true, undefined, true)] : []),
      ...(subject.isOnlyForEncryption ? [new KeyUsagesExtension(KeyUsageFlags.keyEncipherment)] : []),
      ...(subject.isNetscapeClient
        ? [new Extension('2.16.840.1.113730.1.1', false, Uint8Array.of(3, 2, 7, 0x80))]
        : []),
      ...(alternatives.length > 0 ? [new SubjectAlternativeNameExtension(alternatives)] : []),
    ],
  });
  const files = certificateFiles(folder, file);
  await writeFile(files.cert, cert.toString('pem'));
  await writeKey(files.key, keys.privateKey);
  return files;
}

/**
 * Writes `sa.key`, the RSA key that signs service account tokens. The server requires RSA or ECDSA in PKCS
 * #8.
 */
export async function createServiceAccountKey(folder: string): Promise<string> {
  const keys = await crypto.subtle.generateKey(rsa, true, ['sign', 'verify']);
  const path = join(folder, 'sa.key');
  await writeKey(path, keys.privateKey);
  return path;
}

/** Returns a kubeconfig in JSON with one cluster, user and context. Certificates are referenced by path. */
export function kubeconfigText(options: {
  readonly server: string;
  readonly caFile: string;
  readonly user: string;
  readonly client: CertificateFiles;
  readonly context: string;
  readonly namespace?: string;
}): string {
  const { server, caFile, user, client, context, namespace } = options;
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: context, cluster: { server, 'certificate-authority': caFile } }],
    users: [{ name: user, user: { 'client-certificate': client.cert, 'client-key': client.key } }],
    contexts: [{ name: context, context: { cluster: context, user, ...(namespace ? { namespace } : {}) } }],
    'current-context': context,
  };
  return `${JSON.stringify(config, undefined, 2)}\n`;
}
