import { join, relative } from 'node:path';

// An ESLint rule for a guarantee in docs/security.md: only the dialer opens connections, and only port
// forwards listen on ports.

/**
 * The modules that can reach the network. `module` can load the others, and the root of the Kubernetes client
 * has its own transport.
 */
const networkModule =
  /^(?:(?:node:)?(?:net|tls|https?|http2|dgram|dns|inspector|module|_http_\w+|_tls_\w+)|undici|ws|socks)(?:\/|$)|^@kubernetes\/client-node$/;

/** The exports of these modules that only inspect addresses. */
const harmless = ['isIP', 'isIPv4', 'isIPv6', 'BlockList'];

/**
 * What else each file in src may import from these modules. Spaces separate names, and `*` stands for the
 * whole module.
 */
const exceptions = {
  'kube/http/dialer.ts': {
    'node:dns/promises': 'lookup',
    'node:net': '*',
    'node:tls': '*',
    'node:http': '*',
    'node:https': '*',
    socks: '*',
  },
  // These three get their sockets from the dialer.
  'kube/http/agents.ts': { undici: 'Agent', 'undici/lib/core/symbols.js': '*' },
  'kube/http/spdySocket.ts': { 'node:http': 'request' },
  'kube/http/webSocket.ts': { ws: 'WebSocket' },
  // It connects only to loopback addresses, to check whether a port is in use.
  'features/forward/listener.worker.ts': { 'node:net': 'createServer connect' },
};

/** Globals that open connections, or that lead to those that do. */
const globals = ['fetch', 'WebSocket', 'EventSource', 'XMLHttpRequest', 'require', 'globalThis', 'global'];
const properties = ['getBuiltinModule', 'sendBeacon', 'createTelemetryLogger'];

const src = join(import.meta.dirname, '../../src');

export const network = {
  create(context) {
    const allowed = exceptions[relative(src, context.filename).replaceAll('\\', '/')] ?? {};
    const report = (node, what) =>
      context.report({
        node,
        message: `${what} can open connections. Use the dialer, or add an exception to scripts/lib/network.mjs.`,
      });
    const checkImport = (node, source, name) => {
      if (!networkModule.test(source) || harmless.includes(name)) return;
      if (allowed[source] !== '*' && !allowed[source]?.split(' ').includes(name)) report(node, `"${source}"`);
    };
    const checkDeclaration = (node) => {
      if (!node.source || (node.importKind ?? node.exportKind) === 'type') return;
      if (!node.specifiers) checkImport(node, node.source.value, '*');
      for (const one of node.specifiers ?? []) {
        if ((one.importKind ?? one.exportKind) === 'type') continue;
        const name = one.type === 'ExportSpecifier' ? one.local.name : one.imported?.name;
        checkImport(one, node.source.value, name ?? '*');
      }
    };
    return {
      ImportDeclaration: checkDeclaration,
      ExportNamedDeclaration: checkDeclaration,
      ExportAllDeclaration: checkDeclaration,
      ImportExpression(node) {
        if (typeof node.source.value === 'string') checkImport(node, node.source.value, '*');
        else report(node, 'An import with a computed name');
      },
      MemberExpression({ object, property }) {
        const name = property.name ?? property.value;
        const isGlobal = ['window', 'self'].includes(object.name) && globals.includes(name);
        if (isGlobal || properties.includes(name)) report(property, name);
      },
      Program() {
        const references = context.sourceCode.scopeManager.scopes.flatMap((scope) => scope.references);
        for (const { identifier, resolved, isValueReference } of references) {
          if (isValueReference && !resolved?.defs.length && globals.includes(identifier.name))
            report(identifier, identifier.name);
        }
      },
    };
  },
};
