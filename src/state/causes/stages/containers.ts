import * as l10n from '@vscode/l10n';
import { anyOf, inSequence, namedGroup } from '../../../base/patterns.ts';
import {
  bringBack,
  defineCause,
  from,
  makeRoom,
  noRemedy,
  type Situation,
  type Stage,
  type Values,
  wait,
} from '../causeType.ts';
import { errorFirst, innermost, probeOutput } from '../messages.ts';
import { signalRemedy, signalText } from '../signals.ts';

const firstSentence = ({ line }: { line: string }): string => errorFirst(line).split('. ', 1)[0] ?? '';

/** Matches an error that says itself that a configuration is wrong. */
function blamesConfiguration(line = ''): boolean {
  const namesConfiguration = /\bconfig(?:uration|s)?\b|\.(?:ya?ml|conf|cnf|toml|ini|properties)\b/i.test(
    line,
  );
  return (
    namesConfiguration && /\bpars(?:e|ing)\b|invalid|syntax|unknown|unmarshal|validat|\bbad\b/i.test(line)
  );
}

/** Returns whether more time can't help a probe, given the values of its cause. */
export function isProbeWrong({ status = '', output = '', program, portName }: Values): boolean {
  if (program ?? portName) return true;
  return /^40[0-5]$/.test(status) || /not found|HTTPS client/.test(output);
}

function checkPort(): string {
  return l10n.t('If the program has started, check that the probe fits its address and port.');
}

/** `output` comes from the probe's own script, unless the kubelet has reported a failed connection. */
function readinessRemedy(
  { output = '', line }: Values,
  { downPeer, hasReadyPeer }: Situation,
): string | undefined {
  if (downPeer) return bringBack(downPeer);
  if (blamesConfiguration(line)) return l10n.t('Correct the configuration that the error names.');
  const isUnreachable = !line && /connection refused|no route to host/.test(output);
  if (!hasReadyPeer) return isUnreachable ? checkPort() : undefined;
  return l10n.t(
    'The same probe passes in other pods. If this one is catching up with them, wait, and check the progress of its recovery.',
  );
}

/** The kubelet mounts these read-only, whatever the pod asks for. */
const READ_ONLY_VOLUMES = ['configMap', 'secret', 'projected', 'downwardAPI', 'image'];

function readOnlyRemedy({ mount }: Situation): string {
  if (!mount)
    return l10n.t(
      "Unless this path is on a volume, turn off readOnlyRootFilesystem, or use the image for which the mounts were written. A new volume there would hide the image's files.",
    );
  if (READ_ONLY_VOLUMES.includes(mount.type))
    return l10n.t(
      'A volume of type {0} is always read-only. Let an init container copy its files to an emptyDir, and mount that instead.',
      mount.type,
    );
  if (mount.isReadOnly)
    return l10n.t('If the program may change these files, remove readOnly from the volume and its mount.');
  return l10n.t("Check the volume's storage, which can become read-only after an error.");
}

function permissionRemedy(path: string, { mount }: Situation): string | undefined {
  // The kernel's files belong to no volume.
  if (/^\/(?:proc|sys)\//.test(path)) return undefined;
  switch (mount?.type) {
    case 'configMap':
    case 'secret':
    case 'projected':
      return l10n.t(
        "To read or run this file, set the volume's defaultMode or the pod's fsGroup. To change it, copy it to an emptyDir.",
      );
    case 'hostPath':
    case 'nfs':
      return l10n.t(
        "Set runAsUser to the owner of the files, because fsGroup doesn't apply to {0} volumes. Only if nothing else uses them, change their owner instead.",
        mount.type,
      );
    default:
      return l10n.t(
        "For a claim, set the pod's fsGroup. That doesn't apply to hostPath and NFS: set runAsUser to the owner of the files, or change their owner, for example with an init container.",
      );
  }
}

/** A pod can't set the sysctls of the node's network. */
function portRemedy(port: string, { hasHostNetwork }: Situation): string {
  return hasHostNetwork
    ? l10n.t(
        "To keep this port, set runAsUser: 0 and runAsNonRoot: false, and add the capabilities NET_BIND_SERVICE and DAC_OVERRIDE (for the former user's files), plus CHOWN, SETGID and SETUID if the server switches to another user. A port above 1023 needs no root, but with hostNetwork, every client and probe must then use that port.",
      )
    : l10n.t(
        `To keep this port, set the sysctl net.ipv4.ip_unprivileged_port_start to "{0}" in the pod's securityContext. If you use a port above 1023 instead, also change the probes, the Service's targetPort, and clients that connect directly to the pod.`,
        port,
      );
}

/** The runtime has one error for a directory over a file and the reverse. `source` is a path on the node. */
function mountRemedy(source: string): string {
  if (source.includes('/volume-subpaths/'))
    return l10n.t(
      "Check that subPath names an existing key or file, because a missing one is mounted as a directory. To mount a file, end mountPath with the file's name.",
    );
  return source.includes('/volumes/kubernetes.io~')
    ? l10n.t(
        "A whole volume can't replace a file. To mount one of its files, set subPath to that key or file name.",
      )
    : l10n.t(
        'The host path and mountPath must both be files, or both be directories. To mount one file of a directory, set subPath.',
      );
}

const NO_OTHER_RESOURCE = /^(?!.*(?:shared memory|\/dev\/shm|semget|inotify|is not full)).*?/i;
const LINE_WITH_PATH = /^(?=(?:.*?[\s"'‘(])?\/\w).*?/i;
const LINE_WITHOUT_PATH = /^(?!(?:.*?[\s"'‘(])?\/\w)/i;
const LOW_PORT = inSequence(
  /(?:\d\.\d{1,3}(?::|', |" port )|\]:|:::|(?:tcp|udp)[46]? :)/i,
  /(?<port>[1-9]\d{0,2}|10[01]\d|102[0-3])\b/i,
);
const NO_OTHER_SOCKET = /^(?!.*(?:\bdial |\bunix\b|\.sock\b)).*?/i;
/** A denial that belongs to the call, because no file stands between the two, or right after the denial. */
const DENIED_BIND = anyOf(
  inSequence(
    /(?<![/.-])\b(?:bind|listen)\b(?![^/]{0,100}\bopen )/i,
    /(?=[^/]{0,100}permission denied(?![:, ]{1,2}['"]?\/))/i,
  ),
  /permission denied - bind/i,
);
const FAILED_LOOKUP =
  /UnknownHostException: |translate host name "|ENOTFOUND |bad address '|resolve (?:host|address): /;
const NO_HEAP_ERROR = /^(?!double free|\w+\(\): ).*/i;
const NO_GUESS = /(?<!(?:\bor|\bbe|possibly|avoid|prevent|memory|heap) (?:data )?)/i;
const KNOWN_PROBE_ERROR = namedGroup(
  'output',
  /connection refused|no route to host/,
  /(?<timeout>timed out|deadline exceeded)/,
  /HTTP response to HTTPS client/,
);

const PROBE_EVENT = /^(?<probe>\w+) probe [\w ]+: [^]*?/;
const RUNC_EXEC = /container process(?::| caused:?) \\*"?exec: \\*"(?<program>[^"\\]{1,300})\\*": /;

/** How shells and `env` complain about a CR. `logTail` has turned a raw one into a line break. */
const CR_ERROR = anyOf(
  /set: (?:line \d+: )?[Ii]llegal option -\n/, // dash and BusyBox
  /: \n: not found|set: \S{1,20}\n: invalid option/, // set: pipefail␍: invalid option name
  /\\r'(?:: command not found|'\n)|\^M: bad interpreter/, // $'\r': command not found
  /env: (?:can't execute )?\S{1,40}(?:\\r|\n)['’]?: No such file/, // env: 'bash\r': No such file
);
/** A program that logs much more has survived the error. */
const NEAR_END = /(?![^]{1000})/;

export const containers = {
  'runs-as-root': {
    messages: from('start', /runAsNonRoot and image will run as root|runAsUser breaks non-root policy/),
    summary: () => l10n.t('Image runs as root despite runAsNonRoot'),
    remedy: () => l10n.t('Set runAsUser to a user that the image supports.'),
    fix: 'user',
  },
  'user-not-numeric': {
    messages: from('start', /image has non-numeric user/),
    summary: () => l10n.t('runAsNonRoot needs a numeric user'),
    remedy: () => l10n.t("Set runAsUser to the ID of the image's user."),
    fix: 'user',
  },
  'command-not-executable': defineCause<{ command: string }>({
    messages: from(['start', 'errorLine'], /exec: \\?"(?<command>[^"\\]+)\\?": [^"]*permission denied/),
    summary: ({ command }) => l10n.t('Command not executable: {0}', command),
    remedy: () => l10n.t("Make the file executable. For a ConfigMap, set the volume's defaultMode."),
  }),
  'command-not-found': defineCause<{ command: string }>({
    messages: from(
      ['start', 'errorLine'],
      /exec: \\?"(?<command>[^"\\]+)\\?": /,
      /: (?<command>[^\s:]+): command not found$/,
      /sh: (?:(?:line )?\d+: )?(?<command>[^\s:]+): not found$/,
    ),
    summary: ({ command }) => l10n.t('Command not found: {0}', command),
    remedy: () => l10n.t("Correct the container's command, or use an image that has it."),
    fix: 'command',
  }),
  'script-line-endings': {
    messages: from('endedLog', inSequence(CR_ERROR, NEAR_END)),
    summary: () => l10n.t('Script has Windows line endings'),
    remedy: () =>
      l10n.t(
        'Convert the Windows line endings (CR LF) to LF, and keep that with "text eol=lf" in .gitattributes.',
      ),
  },
  // runc has found the file, so the kernel misses its interpreter or dynamic linker.
  'interpreter-not-found': defineCause<{ command: string }>({
    messages: from('errorLine', /^exec (?<command>\S{1,300}): no such file or directory$/),
    summary: ({ command }) => l10n.t("Can't run {0}: interpreter not found", command),
    remedy: () =>
      l10n.t(
        'If this is a script with Windows line endings (CR LF), convert it to LF, and keep that with "text eol=lf" in .gitattributes. Otherwise, use an image that has the interpreter in its first line, or the C library that it was built for.',
      ),
  }),
  'mount-not-shared': defineCause<{ path: string }>({
    messages: from('start', /is mounted on "?(?<path>[^ "]+)"? but it is not a shared/),
    summary: ({ path }) => l10n.t('Not a shared mount on the node: {0}', path),
    remedy: () => l10n.t('Make it shared with mount --make-rshared, or remove mountPropagation.'),
  }),
  'mount-not-directory': defineCause<{ path: string; source: string }>({
    messages: from(
      'start',
      /mounting \\*"(?<source>[^"]{1,500})" to rootfs at \\*"(?<path>[^"\\]{1,300}).{1,900}not a directory/, // runc
      /mount `(?<source>[^`]{1,500})` to `(?<path>[^`]{1,300})`: Not a directory/, // crun
    ),
    summary: ({ path }) => l10n.t("Can't mount at {0}: not a directory", path),
    remedy: ({ source }) => mountRemedy(source),
  }),
  'start-failed': defineCause<{ why: string }>({
    summary: ({ why }) => l10n.t("Can't start: {0}", why),
    remedy: noRemedy,
  }),
  'hook-failed': {
    summary: () => l10n.t('postStart hook failed'),
    remedy: () => l10n.t("Correct the container's postStart hook."),
  },
  'hook-slow': defineCause<{ time: string }>({
    summary: ({ time }) => l10n.t('postStart hook has run for {0}', time),
    remedy: () =>
      l10n.t("Check what the postStart hook is waiting for. The pod can't become ready before it ends."),
  }),
  'hook-suspected': {
    summary: () => l10n.t('postStart hook may not have finished'),
    remedy: () => l10n.t("Check what the postStart hook waits for, and the log of the node's kubelet."),
    isVague: true,
  },
  starting: defineCause<{ name: string }>({
    summary: ({ name }) => l10n.t('Waiting for container {0}', name),
    remedy: wait,
    isNormal: true,
  }),
  'still-starting': defineCause<{ progress: string }>({
    summary: ({ progress }) => l10n.t('Still starting: {0}', progress),
    remedy: () => l10n.t('Wait. A restart would interrupt this.'),
    isNormal: true,
  }),
  'first-start': defineCause<Values>({
    summary: (_, inner) => l10n.t('Starting: {0}', inner.summary),
    remedy: (_, { inner }) =>
      inner.hasNoRemedy ? wait() : l10n.t("Only if the pod doesn't become ready: {0}", inner.remedy),
    isNormal: true,
  }),
  'not-listening-yet': {
    summary: () => l10n.t('Starting: no connections accepted yet'),
    remedy: () => `${l10n.t('Wait, because a restart would interrupt the start.')} ${checkPort()}`,
    isNormal: true,
    isSymptom: true,
  },
  'not-listening': defineCause<{ time: string; probe: string }>({
    summary: ({ time }) => l10n.t('Connections refused for {0}', time),
    remedy: (_, situation) => readinessRemedy({}, situation) ?? checkPort(),
    fix: 'probe',
    isMild: true,
    isSymptom: true,
  }),
  'init-busy': defineCause<{ name: string; time: string }>({
    summary: ({ name, time }) => l10n.t('Init {0} has run for {1}', name, time),
    remedy: () => l10n.t('Wait as long as its log shows progress.'),
    isMild: true,
  }),
  'init-slow': defineCause<{ name: string; time: string }>({
    summary: ({ name, time }) => l10n.t('Init {0} has run for {1}', name, time),
    remedy: ({ name }) =>
      l10n.t('Check that what container {0} waits for exists and is ready, or correct its command.', name),
    isSymptom: true,
  }),
  'out-of-memory': defineCause<{ limit?: string }>({
    summary: ({ limit }) => (limit ? l10n.t('OOMKilled (limit {0})', limit) : 'OOMKilled'),
    remedy: () => l10n.t("Raise the memory limit, or lower the program's heap or cache."),
    fix: 'memoryLimit',
  }),
  'disk-full': {
    messages: from(
      'errorLine',
      inSequence(
        NO_OTHER_RESOURCE,
        /no space left on device|disk (?:is )?full|disk quota exceeded|errno:? 28\b/i,
      ),
    ),
    summary: () => l10n.t('No space left on device'),
    remedy: () => makeRoom(),
    command: 'growVolumes',
  },
  'port-denied': defineCause<{ port: string }>({
    // bind() to 0.0.0.0:80 failed (13: Permission denied)
    messages: from(
      'errorLine',
      inSequence(
        LINE_WITHOUT_PATH,
        /(?!.*\bdial )(?=.*\b(?:bind|listen)\b)(?=.*permission denied).*/i,
        LOW_PORT,
      ),
      // failed to load /etc/gate.yaml: cannot bind '0.0.0.0:80': Permission denied
      inSequence(NO_OTHER_SOCKET, DENIED_BIND, /[^/]{0,100}?/i, LOW_PORT),
    ),
    summary: ({ port }) => l10n.t('Not allowed to listen on port {0}', port),
    remedy: ({ port }, situation) => portRemedy(port, situation),
  }),
  'permission-denied': defineCause<{ path: string }>({
    messages: from(
      'errorLine',
      inSequence(LINE_WITH_PATH, /permission denied|AccessDeniedException|operation not permitted|EACCES/i),
      /\b(?:file|dir|directory|13)\b[^:]{0,100}: permission denied|(?:must be|is not) writable/i,
      // MongoDB says this if it lacks the permission.
      anyOf(
        /cannot write to \w+ directory|unable to create data directory/i,
        /have write permission|on a read-only directory/i,
      ),
    ),
    summary: ({ path }) => (path ? l10n.t('Permission denied: {0}', path) : l10n.t('Permission denied')),
    remedy: ({ path }, situation) => permissionRemedy(path, situation),
    fix: 'fsGroup',
  }),
  'not-permitted': defineCause<{ line: string }>({
    messages: from('errorLine', /operation not permitted/i),
    summary: ({ line }) => errorFirst(line),
    remedy: () =>
      l10n.t(
        'In securityContext, add the capability that this needs, such as SYS_CHROOT, or change runAsUser or the seccomp profile.',
      ),
  }),
  'read-only-file-system': defineCause<{ path: string }>({
    messages: from('errorLine', /read-only file system/i),
    summary: ({ path }) =>
      path ? l10n.t('Read-only file system: {0}', path) : l10n.t('Read-only file system'),
    remedy: (_, situation) => readOnlyRemedy(situation),
  }),
  'io-error': {
    messages: from('errorLine', /input\/output error|stale (?:NFS )?file handle/i),
    summary: () => l10n.t('Input/output error or stale mount'),
    remedy: () => l10n.t("Check the volume's storage. Then delete the pod, which mounts the volume again."),
  },
  'address-in-use': {
    messages: from('errorLine', /address (?:already )?in use/i),
    summary: () => l10n.t('Address already in use'),
    remedy: () => l10n.t('Use another port. With hostNetwork, a program on the node can have it.'),
  },
  'api-forbidden': defineCause<{ verb: string; resource: string }>({
    messages: from(
      'errorLine',
      /is forbidden: User \S+ cannot (?<verb>\w+) (?:resource ")?(?<resource>[\w/]+)/,
    ),
    summary: ({ verb, resource }) => l10n.t('RBAC forbids to {0} {1}', verb, resource),
    remedy: () => l10n.t("Grant this permission to the pod's ServiceAccount."),
  }),
  'connection-failed': defineCause<{ address: string; why: string }>({
    messages: from(
      'errorLine',
      /dial tcp (?<address>\S+): (?:connect: )?(?<why>i\/o timeout|connection refused|no route to host)/,
    ),
    summary: ({ address, why }) => l10n.t("Can't reach {0}: {1}", address, why),
    remedy: () => l10n.t("Check that this server is running, and the pod's network."),
    isSymptom: true,
  }),
  'host-unknown': defineCause<{ host: string }>({
    messages: from(
      'errorLine',
      inSequence(FAILED_LOOKUP, /(?<host>[\w.-]+)/),
      /lookup (?<host>[\w.-]+)(?: on \S{1,60})?: no such host/,
    ),
    summary: ({ host }) => l10n.t("Can't resolve {0}", host),
    remedy: ({ host }, { downPeer }) =>
      downPeer && host.split('.')[0] === downPeer
        ? bringBack(downPeer)
        : l10n.t(
            'If this is a headless Service or one of its pods, set publishNotReadyAddresses in the Service, and name it in serviceName. Otherwise, correct the name or add its namespace.',
          ),
    fix: 'configuration',
    isSymptom: true,
  }),
  'open-files': {
    messages: from(['errorLine', 'start'], /too many open files/i),
    summary: () => l10n.t('Too many open files'),
    remedy: () => l10n.t("Raise the node's limit of open files, or its fs.inotify.max_user_instances."),
  },
  'wrong-architecture': {
    messages: from(['errorLine', 'start'], /exec format error/),
    summary: () => l10n.t('Wrong architecture: exec format error'),
    remedy: () =>
      l10n.t("Use an image for the node's architecture, or select nodes with kubernetes.io/arch."),
  },
  'data-damaged': defineCause<{ line: string }>({
    messages: from(
      'errorLine',
      anyOf(
        /incorrect checksum in control file|RDB error detected/i,
        /checksum mismatch in datafile|EOFException in FileTxnLog/i,
      ),
      // Not glibc's errors about the heap, and not guesses or warnings.
      inSequence(NO_HEAP_ERROR, NO_GUESS, /corrupt(?!(?:ed)? or |ed size vs|ed double-linked)/i),
      /(?:invalid|bad) magic(?! number in ')|crc (?:mismatch|check failed)|segments are not sequential/i,
    ),
    summary: firstSentence,
    remedy: () =>
      l10n.t(
        'If other members have the data, rebuild this one from them. Otherwise, restore a backup, or use Repair Pod to back up the files and run a repair tool.',
      ),
    command: 'repairPod',
  }),
  'data-in-use': defineCause<{ line: string }>({
    messages: from(
      'errorLine',
      /^(?=.*unable to lock).*(?:error: 11|temporarily unavailable)/i,
      /Kafka instance in another process/,
    ),
    summary: ({ line }) => line.split('. ', 1)[0] ?? '',
    remedy: () =>
      l10n.t("Another process or NFS client has locked this file. Stop it, and don't delete the file."),
  }),
  'data-locked': defineCause<{ line: string }>({
    messages: from('errorLine', /^(?=.*(?:\block ?file|\.lock\b)).*(?:exists|is empty|bogus)/i),
    summary: firstSentence,
    remedy: () =>
      l10n.t(
        'Check that no other server uses this data. Only if none does, use Repair Pod to remove the lock file.',
      ),
    command: 'repairPod',
  }),
  crash: defineCause<{ line?: string; code: string }>({
    summary: ({ line, code }) =>
      line ? l10n.t('{0} (exit code {1})', line, code) : l10n.t('Exit code {0}', code),
    remedy({ line }) {
      if (!line) return l10n.t("The cause is unknown: turn on the program's debug output.");
      return blamesConfiguration(line)
        ? l10n.t('Correct the configuration that the error names.')
        : undefined;
    },
    command: 'showPreviousLog',
    fix: 'configuration',
    isSymptom: true,
    isVague: true,
  }),
  'crash-signal': defineCause<{ signal: string; code: string }>({
    summary: ({ signal, code }) => l10n.t('{0} (exit code {1})', signalText(signal), code),
    remedy: ({ signal }) => signalRemedy(signal),
    command: 'showPreviousLog',
    isVague: true,
  }),
  'exits-normally': {
    summary: () => l10n.t('Keeps exiting with exit code 0'),
    remedy: () =>
      l10n.t(
        'Keep the program running in the foreground: check its command, and options such as daemonize or fork. If a probe stops it, correct the probe.',
      ),
    command: 'showPreviousLog',
    fix: 'configuration',
    isVague: true,
  },
  'restart-loop': defineCause<Values>({
    summary: (_, inner) => l10n.t('Keeps restarting: {0}', inner.summary),
    remedy: (_, { inner }) => inner.remedy,
  }),
  'probe-command-not-executable': defineCause<{ probe: string; program: string }>({
    messages: from(
      'probe',
      inSequence(PROBE_EVENT, RUNC_EXEC, /[^"]{0,400}(?:permission denied|is a directory)/),
    ),
    summary: ({ program }) => l10n.t("Probe can't execute {0}", program),
    remedy: () =>
      l10n.t(
        "Correct the probe's command, or make the file executable. For a ConfigMap, set the volume's defaultMode.",
      ),
    fix: 'probe',
  }),
  'probe-command-not-found': defineCause<{ probe: string; program: string }>({
    messages: from(
      'probe',
      inSequence(PROBE_EVENT, RUNC_EXEC, /[^"]{0,400}(?:not found|no such file)/),
      inSequence(PROBE_EVENT, /executable file `(?<program>[^`]{1,300})` not found/), // crun
    ),
    summary: ({ program }) => l10n.t('Probe command not found: {0}', program),
    remedy: () => l10n.t("Correct the probe's command, or use an image that has it."),
    fix: 'probe',
  }),
  'probe-port-not-found': defineCause<{ probe: string; portName: string }>({
    messages: from(
      'probe',
      /^(?<probe>\w+) probe errored[\w ]*: (?:strconv\.Atoi: parsing|port) "?(?<portName>[\w-]+)/,
    ),
    summary: ({ portName }) => l10n.t('Probe port not found: {0}', portName),
    remedy: () => l10n.t("In the probe, use the port's number, or the name of one of the container's ports."),
    fix: 'probe',
  }),
  'probe-failed': defineCause<{
    probe: string;
    status?: string;
    output?: string;
    timeout?: string;
    line?: string;
  }>({
    messages: from(
      'probe',
      /^(?<probe>\w+) probe failed: HTTP probe failed with statuscode: (?<status>\d+)/,
      inSequence(PROBE_EVENT, KNOWN_PROBE_ERROR),
      /^(?<probe>\w+) probe (?!errored)\w+:?\s*(?<output>[^]*)/,
    ),
    summary: ({ probe, status, output = '', line }) => {
      if (line) return l10n.t('{0} probe failed. Log: {1}', probe, errorFirst(line));
      const why = status ? `HTTP ${status}` : probeOutput(output).replace('deadline exceeded', 'timed out');
      return why ? l10n.t('{0} probe failed: {1}', probe, why) : l10n.t('{0} probe failed', probe);
    },
    remedy: (values, situation) => {
      if (isProbeWrong(values)) return l10n.t("Correct the probe's command, path, scheme or credentials.");
      if (values.timeout) return l10n.t("Raise the probe's timeoutSeconds, or give the container more CPU.");
      if (values.probe === 'Readiness') return readinessRemedy(values, situation);
      return l10n.t(
        "Check that the probe fits the program's address, port and configuration, or if the program starts slowly, give it more time with a startup probe.",
      );
    },
    fix: 'probe',
    isSymptom: true,
  }),
  'probe-errored': defineCause<{ probe: string; error: string }>({
    messages: from('probe', /^(?<probe>\w+) probe errored[\w ]*:?\s*(?<error>[^]*)/),
    summary: ({ probe, error }) => l10n.t("{0} probe can't run: {1}", probe, innermost(error)),
    remedy: () => l10n.t("Check the probe's settings, and the log of the node's container runtime."),
    isSymptom: true,
  }),
  'probe-suspected': defineCause<{ probe: string }>({
    summary: ({ probe }) => l10n.t('{0} probe may have failed', probe),
    remedy: () => l10n.t('Correct the probe, or give it more time.'),
    fix: 'probe',
    isSymptom: true,
  }),
  'container-not-ready': defineCause<{ name: string }>({
    summary: ({ name }) => l10n.t('Container {0} is not ready', name),
    remedy: noRemedy,
    isSymptom: true,
    isVague: true,
  }),
  'readiness-gate': defineCause<{ gate: string }>({
    summary: ({ gate }) => l10n.t('Readiness gate {0}', gate),
    remedy: () => l10n.t('Check the controller that sets this condition, such as that of a load balancer.'),
  }),
} satisfies Stage;
