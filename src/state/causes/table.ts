import * as l10n from '@vscode/l10n';
import { sentence } from '../../base/text.ts';
import { errorFirst, probeOutput } from './messages.ts';
import { signalRemedy, signalText } from './signals.ts';

/** Where a message comes from. */
export type MessageSource =
  | 'admission' // the API server, when a controller creates a pod
  | 'scheduler'
  | 'claim' // an event of a volume claim
  | 'volume' // attaching and mounting
  | 'sandbox'
  | 'image'
  | 'start' // the kubelet or the runtime, when it creates a container
  | 'log' // the error in a program's output
  | 'probe'
  | 'pod'; // the status of a failed pod

/** The commands that can be the next step. */
export type RemedyCommand =
  | 'showPreviousLog'
  | 'rollBack'
  | 'unblockRollout'
  | 'growVolumes'
  | 'uncordon'
  | 'replaceVolume'
  | 'repairPod'
  | 'finishRepair';

type Text = (...values: readonly string[]) => string;

export interface CauseType {
  /** The messages that prove this cause. The groups of a pattern are the values. Without it, the cause is derived from objects. */
  readonly messages?: { readonly from: readonly MessageSource[]; readonly patterns: readonly RegExp[] };
  /** The most important words come first, because a row shows about 40 characters. */
  readonly summary: Text;
  readonly remedy: Text;
  readonly command?: RemedyCommand;
  /** If true, this is progress instead of a problem. */
  readonly isNormal?: true;
  /** If true, this is at most a warning, even if no pod is ready. */
  readonly isMild?: true;
}

const from = (
  source: MessageSource | readonly MessageSource[],
  ...patterns: readonly RegExp[]
): CauseType['messages'] => ({
  from: [source].flat(),
  patterns,
});

const verbatim: Text = (message = '') => message;
const firstSentence: Text = (line = '') => errorFirst(line).split('. ', 1)[0] ?? '';
const readLog: Text = () => l10n.t("Read the previous container's log.");
const wait: Text = () => l10n.t('Wait. This becomes a problem if it takes too long.');
const addNodes: Text = () => l10n.t('Add a node that fits, or relax the rule in the pod template.');
const replaceVolume: Text = () =>
  l10n.t(
    'Add a node there. If the volume is lost for good and other members have its data, use Replace Volume.',
  );

// The patterns of a source are tried in the order of this table. docs/causes.md is generated from it.

const creation = {
  'quota-exceeded': {
    messages: from('admission', /exceeded quota: [\w.-]+, requested: (\S+), used: /),
    summary: (amounts = '') =>
      l10n.t(
        'Quota exceeded: {0}',
        amounts
          .replace(/=[^,]*/g, '')
          .replace(/(?<![^,/])[^,/]*\//g, '')
          .replaceAll(',', ', '),
      ),
    remedy: () => l10n.t("Raise the namespace's ResourceQuota, or request less."),
  },
  'quota-incomplete': {
    messages: from('admission', /failed quota: [^:]+: must specify ([^ ;]+)/),
    summary: (field = '') => l10n.t('Quota requires {0} to be set', field),
    remedy: () => l10n.t('Set it for all containers, including init containers.'),
  },
  'quota-scope': {
    messages: from('admission', /insufficient quota to match these scopes: \[\{(\w+)/),
    summary: (scope = '') => l10n.t('No quota for this {0}', scope),
    remedy: () =>
      l10n.t('Add a ResourceQuota with this scope to the namespace, or use another priority class.'),
  },
  'limit-range': {
    messages: from(
      'admission',
      /((?:maximum|minimum) \S+ usage per \w+ is [^ ,]*[^ ,.])/,
      /\b(\w+ max limit to request ratio)/,
    ),
    summary: (limit = '') => l10n.t('LimitRange: {0}', limit.replace(/ usage per \w+/, '')),
    remedy: () => l10n.t("Change the resources in the template, or the namespace's LimitRange."),
  },
  'object-missing': {
    messages: from(
      ['admission', 'volume', 'start', 'sandbox'],
      /no (PriorityClass) with name (\S+) was found/,
      /\b(serviceaccount|RuntimeClass|secret|configmap)s? "([^"]+)" not found/,
    ),
    summary: (kind = '', name = '') => l10n.t('{0} "{1}" not found', KINDS[kind] ?? kind, name),
    remedy: () => l10n.t('Create it, or correct the name in the pod template.'),
  },
  'pod-security': {
    messages: from('admission', /violates PodSecurity "([\w-]+)(?::[^" ]*)?": (.+)/s),
    // The evidence has the details in parentheses.
    summary: (level = '', why = '') => l10n.t('PodSecurity {0}: {1}', level, why.replace(/ \([^()]*\)/g, '')),
    remedy: () =>
      l10n.t(
        "Change the pod's security settings, or the namespace's pod-security.kubernetes.io/enforce label.",
      ),
  },
  'security-constraints': {
    messages: from(
      'admission',
      /unable to validate against any (security context constraint|pod security policy)/,
    ),
    summary: (what = '') => l10n.t('No {0} fits', what),
    remedy: () =>
      l10n.t("Change the pod's security settings, or grant its ServiceAccount a policy that allows them."),
  },
  'webhook-failed': {
    messages: from('admission', /failed calling webhook "([^"]+)"/),
    summary: (name = '') => l10n.t('Webhook failed: {0}', name),
    remedy: () =>
      l10n.t("Repair the webhook's server. If it was uninstalled, delete its webhook configuration."),
  },
  'policy-denied': {
    messages: from(
      'admission',
      /admission webhook "[^"]+" denied the request:\s(.+)/s,
      /ValidatingAdmissionPolicy '[^']+' with binding '[^']+' denied request: (.+)/s,
    ),
    summary: (why = '') =>
      l10n.t(
        'Denied by policy: {0}',
        why.replace(
          /^\s*(?:resource|policy) \S+ (?:was blocked due to the following policies|for resource violations?:)\s*/,
          '',
        ),
      ),
    remedy: () => l10n.t('Change the pod template to follow the policy, or ask for an exception.'),
  },
  'name-too-long': {
    messages: from(
      'admission',
      /(?:metadata\.labels|spec\.hostname): Invalid value: "[^"]*": must be no more than 63/,
    ),
    summary: () => l10n.t('Name too long: at most 52 characters'),
    remedy: () =>
      l10n.t('Create the StatefulSet with a shorter name. A label of each pod contains the name and a hash.'),
  },
  'request-above-limit': {
    messages: from(
      'admission',
      /requests: Invalid value: "[^"]*": must be less than or equal to (\S+) limit/,
    ),
    summary: (resource = '') => l10n.t('Request is above the {0} limit', resource),
    remedy: () =>
      l10n.t("Set a higher limit. Without one, the default of the namespace's LimitRange applies."),
  },
  'pod-rejected': {
    messages: from('admission', /" is (?:forbidden|invalid): \[?(.+)/s),
    summary: (why = '') => why.replace(/^spec\.(?:\w+(?:\[\d+\])?\.)*(?=\w)/, ''),
    remedy: () => l10n.t('Correct the pod template.'),
  },
  'name-taken': {
    summary: (pod = '') => l10n.t("{0} exists, but isn't owned by the set", pod),
    remedy: () => l10n.t('Restore the labels that the selector requires, or delete the pod.'),
  },
  'not-created': {
    summary: () => l10n.t("The controller hasn't created the pod"),
    remedy: () => l10n.t("Check the workload's events, and whether kube-controller-manager is running."),
  },
} satisfies Record<string, CauseType>;

const KINDS: Readonly<Record<string, string>> = {
  serviceaccount: 'ServiceAccount',
  secret: 'Secret',
  configmap: 'ConfigMap',
};

const claims = {
  'storage-class-missing': {
    messages: from('claim', /storageclass\.storage\.k8s\.io "([^"]+)" not found/),
    summary: (name = '') => l10n.t('Storage class "{0}" not found', name),
    remedy: () =>
      l10n.t(
        'Create the storage class, or name another one and delete the pending claim and its pod. To change volumeClaimTemplates, re-create the StatefulSet.',
      ),
  },
  'provisioning-denied': {
    messages: from(
      'claim',
      /UnauthorizedOperation|AccessDenied|PermissionDenied|AuthorizationFailed|not authorized|NoCredentialProviders|get credentials|refresh cached credentials/,
    ),
    summary: () => l10n.t('Provisioner lacks cloud permissions'),
    remedy: () => l10n.t("Give the CSI driver's identity the permission to create volumes."),
  },
  'provisioning-quota': {
    messages: from(
      'claim',
      /QUOTA_EXCEEDED|QuotaExceeded|Quota '[^']+' exceeded|exceeds? [\w ]{0,30}quota|VolumeLimitExceeded/i,
    ),
    summary: () => l10n.t("Can't create volume: quota exceeded"),
    remedy: () => l10n.t("Raise the storage provider's quota, or delete unused volumes."),
  },
  'provisioning-failed': {
    summary: (why = '') => l10n.t("Can't create volume: {0}", why),
    remedy: () => l10n.t("Check the storage class and the provisioner's log."),
  },
  'no-default-storage-class': {
    summary: () => l10n.t('No default storage class'),
    remedy: () => l10n.t('Mark a storage class as the default, or create a PersistentVolume for the claim.'),
  },
  'no-matching-volume': {
    messages: from('scheduler', /available persistent volumes/),
    summary: () => l10n.t('No PersistentVolume matches the claim'),
    remedy: () =>
      l10n.t(
        "Create a PersistentVolume with the claim's class, size and access mode. A Released one must lose its claimRef first.",
      ),
  },
  provisioning: {
    summary: (claim = '') => l10n.t('Waiting for volume {0}', claim),
    remedy: wait,
    isNormal: true,
  },
  'provisioner-silent': {
    summary: (name = '') => l10n.t('Waiting for provisioner {0}', name),
    remedy: () => l10n.t('Check that this provisioner or CSI driver is installed and running.'),
  },
  'claim-unbound': {
    summary: (claim = '') => l10n.t('No volume for claim {0}', claim),
    remedy: () => l10n.t("Check the claim's events and its storage class."),
  },
  'claim-missing': {
    messages: from('scheduler', /persistentvolumeclaim "([^"]+)" not found/),
    summary: (name = '') => l10n.t('Claim "{0}" not found', name),
    remedy: () => l10n.t('Create the claim. If it comes from a claim template, delete the pod.'),
  },
  'claim-name-taken': {
    summary: (name = '') => l10n.t('Claim name is taken: {0}', name),
    remedy: () =>
      l10n.t('Rename the ephemeral volume, or delete the existing claim if you no longer need its data.'),
  },
  'claim-terminating': {
    messages: from('scheduler', /persistentvolumeclaim "([^"]+)" is being deleted/),
    summary: (name = '') => l10n.t('Claim is being deleted: {0}', name),
    remedy: () =>
      l10n.t(
        "Its data is lost with the last pod that uses it. To keep the data, set its volume's reclaim policy to Retain, or make a backup now.",
      ),
  },
  'volume-full': {
    summary: (claim = '', percent = '', of = '') =>
      of === 'inodes'
        ? l10n.t('Volume uses {0}% of its inodes: {1}', percent, claim)
        : l10n.t('Volume {0}% full: {1}', percent, claim),
    remedy: (_claim, _percent, of = '') =>
      of === 'inodes'
        ? l10n.t('Each file needs an inode. Delete files, or grow the volume to get more inodes.')
        : l10n.t('Grow the volume, or delete data from it.'),
    command: 'growVolumes',
  },
  'volume-lost': {
    messages: from('scheduler', /bound to non-existent p/),
    summary: (claim = '') => (claim ? l10n.t('Volume lost: {0}', claim) : l10n.t('Volume lost')),
    remedy: () =>
      l10n.t(
        'Re-create the PersistentVolume. If the data is gone and other members have it, use Replace Volume.',
      ),
    command: 'replaceVolume',
  },
} satisfies Record<string, CauseType>;

/** The scheduler's checks, in reverse order. A node that fails a later check came closer to fitting the pod. */
const scheduling = {
  'pod-affinity': {
    messages: from('scheduler', /match pod affinity rules/),
    summary: (nodes = '') => l10n.t('Pod affinity excludes {0}', nodes),
    remedy: () => l10n.t('Start a pod that the affinity rule selects, or relax the rule.'),
  },
  'pod-anti-affinity': {
    messages: from('scheduler', /anti-affinity/),
    summary: (nodes = '') => l10n.t('Pod anti-affinity excludes {0}', nodes),
    remedy: addNodes,
  },
  'topology-label-missing': {
    messages: from('scheduler', /topology spread constraints \(missing required label\)/),
    summary: (nodes = '') => l10n.t('Topology spread label missing on {0}', nodes),
    remedy: () => l10n.t('Give the nodes the label in topologyKey, or remove the constraint.'),
  },
  'topology-spread': {
    messages: from('scheduler', /topology spread/),
    summary: (nodes = '') => l10n.t('Topology spread excludes {0}', nodes),
    remedy: addNodes,
  },
  'storage-capacity': {
    messages: from('scheduler', /enough free storage/),
    summary: (nodes = '') => l10n.t('Not enough free storage on {0}', nodes),
    remedy: () => l10n.t("Add capacity to the nodes' storage, or request a smaller volume."),
  },
  'volume-limit': {
    messages: from('scheduler', /max volume count/),
    summary: (nodes = '') => l10n.t('Volume limit reached on {0}', nodes),
    remedy: () => l10n.t('Add a node, or move other pods with volumes away.'),
  },
  'volume-in-use': {
    messages: from('scheduler', /ReadWriteOncePod|no available disk/),
    summary: () => l10n.t('Volume is in use by another pod'),
    remedy: () => l10n.t('Stop the other pod, or give each pod its own claim.'),
  },
  'insufficient-resources': {
    messages: from('scheduler', /Insufficient (\S*[^\s.,])/),
    summary: (resource = '', nodes = '') => l10n.t('Insufficient {0} on {1}', resource, nodes),
    remedy: () =>
      l10n.t(
        'Lower the requests, or add capacity. The scheduler counts requests, not usage. A priority class lets the pod preempt others.',
      ),
  },
  'too-many-pods': {
    messages: from('scheduler', /Too many pods/),
    summary: (nodes = '') => l10n.t('Too many pods on {0}', nodes),
    remedy: () =>
      l10n.t(
        "Move other pods away, or raise the kubelet's maxPods. A priority class lets the pod preempt others.",
      ),
  },
  'host-port': {
    messages: from('scheduler', /free ports/),
    summary: (nodes = '') => l10n.t('Host port in use on {0}', nodes),
    remedy: () => l10n.t('Use another hostPort, or remove the other pod.'),
  },
  'host-port-taken': {
    summary: (port = '', user = '') => l10n.t('Port {0} is used by {1}', port, user),
    remedy: (_, user = '') => l10n.t('Use another hostPort, or remove {0}.', user),
  },
  'volume-unavailable': {
    messages: from(
      'scheduler',
      /PersistentVolume's node affinity|volume node affinity conflict|no available volume zone|satisfy plugin\(s\) \[VolumeBinding/,
    ),
    summary: () => l10n.t("Volume isn't available on a usable node"),
    remedy: () => l10n.t("Add or repair a node that matches the PersistentVolume's node affinity."),
  },
  'no-node-matches': {
    messages: from(
      'scheduler',
      /node affinity\/selector|match node selector|satisfy plugin\(s\) \[NodeAffinity/,
    ),
    summary: (nodes = '') => l10n.t('Node selector excludes {0}', nodes),
    remedy: () => l10n.t("Label a node, or correct the pod template's nodeSelector or node affinity."),
  },
  'nodes-cordoned': {
    messages: from('scheduler', /were unschedulable/),
    summary: (nodes = '') => l10n.t('Cordoned: {0}', nodes),
    remedy: () => l10n.t('Uncordon a node when its maintenance is over.'),
  },
  taints: {
    messages: from('scheduler', /untolerated taint|didn't tolerate/),
    summary: (nodes = '') => l10n.t('Taints not tolerated on {0}', nodes),
    remedy: () => l10n.t('Add a toleration to the pod template, or remove the taint.'),
  },
  unschedulable: {
    summary: verbatim,
    remedy: () => l10n.t("Read the scheduler's message, and check the pod's requirements against the nodes."),
  },
} satisfies Record<string, CauseType>;

const placement = {
  'volume-node-gone': {
    summary: (node = '') => l10n.t("Volume's node is gone: {0}", node),
    remedy: replaceVolume,
    command: 'replaceVolume',
  },
  'volume-zone-empty': {
    summary: (zone = '') => l10n.t("No node in the volume's zone {0}", zone),
    remedy: replaceVolume,
    command: 'replaceVolume',
  },
  'volume-label-missing': {
    summary: (node = '') => l10n.t("Volume's label is missing on {0}", node),
    remedy: () =>
      l10n.t(
        "Check that the volume's CSI driver runs on this node. It adds the label that the volume requires.",
      ),
  },
  'volumes-apart': {
    summary: () => l10n.t('Volumes are in different zones or nodes'),
    remedy: () => l10n.t('Use a storage class with WaitForFirstConsumer, and replace one of the volumes.'),
    command: 'replaceVolume',
  },
  'volume-excluded': {
    summary: (place = '') => l10n.t("Selector excludes the volume's {0}", place),
    remedy: () =>
      l10n.t(
        "Change the nodeSelector or node affinity to include the volume's nodes, or use Replace Volume.",
      ),
    command: 'replaceVolume',
  },
  'label-missing': {
    summary: (label = '') => l10n.t('No node matches {0}', label),
    remedy: () => l10n.t("Label a node, or correct the pod template's nodeSelector or node affinity."),
  },
  'node-cordoned': {
    summary: (node = '') => l10n.t('Node {0} is cordoned', node),
    remedy: () => l10n.t('Uncordon the node when its maintenance is over.'),
    command: 'uncordon',
  },
  'node-not-ready': {
    summary: (node = '') => (node ? l10n.t('Node {0} is not ready', node) : l10n.t('Node is not ready')),
    remedy: () =>
      l10n.t(
        'Repair the node. If its machine is shut down for good, delete the Node. StatefulSets then replace their pods.',
      ),
  },
  'node-gone': {
    summary: () => l10n.t('Node no longer exists'),
    remedy: () => l10n.t('Wait until Kubernetes removes the pod, or delete it.'),
  },
  'node-joining': {
    summary: (node = '') => l10n.t('Waiting for new node {0}', node),
    remedy: wait,
    isNormal: true,
  },
  'node-leaving': {
    summary: (node = '') => l10n.t('Node {0} is leaving', node),
    remedy: wait,
    isNormal: true,
  },
  'scaling-up': {
    summary: () => l10n.t('Waiting for the autoscaler to add a node'),
    remedy: wait,
    isNormal: true,
  },
  taint: {
    summary: (taint = '') => l10n.t('Taint {0} not tolerated', taint),
    remedy: () => l10n.t('Add a toleration to the pod template, or remove the reason for the taint.'),
  },
  excluded: {
    summary: verbatim,
    remedy: () =>
      l10n.t("To run the pod on this node, change the pod template, or the node's labels or taints."),
  },
  'scheduling-gated': {
    summary: (gate = '') =>
      gate ? l10n.t('Scheduling gate {0}', gate) : l10n.t('Blocked by a scheduling gate'),
    remedy: () => l10n.t('Check the controller that removes this gate.'),
  },
  'scheduler-silent': {
    summary: (name = '') => l10n.t('No answer from scheduler {0}', name),
    remedy: () => l10n.t('Check that this scheduler is running, or correct schedulerName.'),
  },
} satisfies Record<string, CauseType>;

const volumes = {
  'key-missing': {
    messages: from(['volume', 'start'], /couldn't find key (\S+) in (Secret|ConfigMap) [^/\s]*\/(\S+)/),
    summary: (key = '', kind = '', name = '') => l10n.t('Key "{0}" not in {1} "{2}"', key, kind, name),
    remedy: () => l10n.t('Add the key, or correct its name in the pod template.'),
  },
  'item-missing': {
    messages: from('volume', /references non-existent (secret|config) key: (\S+)/),
    summary: (kind = '', key = '') =>
      l10n.t('Key "{0}" not in {1}', key, kind === 'secret' ? 'Secret' : 'ConfigMap'),
    remedy: () => l10n.t("Add the key, or correct the volume's items."),
  },
  detaching: {
    summary: () => l10n.t('Waiting for the volume to detach'),
    remedy: wait,
    isNormal: true,
  },
  'volume-attached-elsewhere': {
    messages: from(
      'volume',
      /Multi-Attach error|VolumeInUse|already (?:exclusively )?attached to|already (?:being )?used by|is still being used/,
    ),
    summary: (node = '') =>
      node ? l10n.t('Volume is attached to node {0}', node) : l10n.t('Volume is attached to another node'),
    remedy: () =>
      l10n.t(
        'Stop the pod that uses it there. If that node is shut down, give it the taint node.kubernetes.io/out-of-service.',
      ),
  },
  'disk-missing': {
    messages: from(
      'volume',
      /InvalidVolume\.NotFound|VolumeNotFound|(?<![/\w])(?:disk|volume) \S+ (?:was not found|does not exist|doesn't exist)|\/disks\/[\w-]+' was not found/i,
    ),
    summary: () => l10n.t("The volume's disk no longer exists"),
    remedy: () =>
      l10n.t('Restore the disk from a snapshot. If other members have its data, use Replace Volume.'),
    command: 'replaceVolume',
  },
  'csi-driver-missing': {
    messages: from(
      'volume',
      /driver name (\S+) not found in the list of registered CSI drivers/,
      /does not contain driver (\S+)/,
    ),
    summary: (name = '') => l10n.t('CSI driver missing: {0}', name),
    remedy: () => l10n.t("Check that the driver's DaemonSet runs on this node."),
  },
  'host-path-missing': {
    messages: from('volume', /hostPath type check failed: (\S+) is not a/, /path "([^"]+)" does not exist/),
    summary: (path = '') => l10n.t('Host path missing: {0}', path),
    remedy: () => l10n.t("Create it on the node, or correct the volume's path or type."),
  },
  'mount-helper-missing': {
    messages: from('volume', /you might need a \/sbin\/mount\./),
    summary: () => l10n.t('Mount helper missing, such as mount.nfs'),
    remedy: () => l10n.t("Install the file system's client, such as nfs-common, on the node."),
  },
  'file-system-damaged': {
    messages: from(
      'volume',
      /UNEXPECTED INCONSISTENCY|'fsck' found errors|[Ss]tructure needs cleaning|can't read superblock/,
    ),
    summary: () => l10n.t('File system is damaged'),
    remedy: () => l10n.t('Take a snapshot, then check the fsType and repair the file system on the node.'),
  },
  'mount-rejected': {
    messages: from('volume', /wrong fs type, bad option, bad superblock/),
    summary: () => l10n.t('Wrong fs type, bad option or superblock'),
    remedy: () =>
      l10n.t("Check the volume's fsType and mountOptions. The node's kernel log has the details."),
  },
  'expansion-failed': {
    messages: from('volume', /NodeExpand\w{0,20} (?:failed|returned)|while expanding volume/),
    summary: () => l10n.t("Can't expand the volume's file system"),
    remedy: () => l10n.t("Check the log of the volume's CSI driver on this node."),
  },
  'mount-failed': {
    summary: (why = '') => l10n.t('Mount failed: {0}', why),
    remedy: () => l10n.t("Check the log of the volume's CSI driver on this node."),
  },
  'attach-failed': {
    summary: (why = '') => l10n.t('Attach failed: {0}', why),
    remedy: () => l10n.t("Check the log of the volume's CSI controller."),
  },
  'ownership-slow': {
    messages: from('volume', /Setting volume ownership/),
    summary: () => l10n.t("Slow fsGroup change of the volume's files"),
    remedy: () => l10n.t('Set fsGroupChangePolicy to OnRootMismatch.'),
  },
} satisfies Record<string, CauseType>;

const sandbox = {
  'no-ip-address': {
    messages: from(
      'sandbox',
      /failed to assign an IP|no IP addresses? available|IPAM\b[^:]{0,40}: [^:]{0,40}no (?:more )?(?:free|available)|range is full|no more free|[Nn]o available (?:IP|address)|unable to allocate IP|Failed to allocate (?:address|pool)|no IPs available/,
    ),
    summary: () => l10n.t('No IP address for the pod'),
    remedy: () => l10n.t("Add addresses to the subnet or the node's range, or run fewer pods on the node."),
  },
  'runtime-missing': {
    messages: from(
      'sandbox',
      /no runtime for "([^"]+)" is configured/,
      /RuntimeHandler "([^"]+)" not supported/,
    ),
    summary: (name = '') => l10n.t('Runtime "{0}" is not on the node', name),
    remedy: () => l10n.t('Install the runtime on the node, or use another RuntimeClass.'),
  },
  'sandbox-image': {
    messages: from('sandbox', /sandbox image "([^"]+)"/, /failed pulling image "([^"]+)"/),
    summary: (image = '') => l10n.t("Can't pull sandbox image {0}", image),
    remedy: () => l10n.t("Check the node's access to the registry, and the runtime's sandbox image."),
  },
  'network-failed': {
    summary: (why = '') => l10n.t('CNI failed: {0}', why),
    remedy: () => l10n.t('Check whether the network plugin has a pod on this node. If so, read its log.'),
  },
  'network-not-ready': {
    messages: from('sandbox', /NetworkPluginNotReady|cni plugin not initialized|cni config uninitialized/),
    summary: () => l10n.t('Network plugin is not ready'),
    remedy: () => l10n.t('Check that a network plugin is installed, and that its pod runs on this node.'),
  },
  'network-plugin-failing': {
    summary: (pod = '', cause = '') => l10n.t('CNI pod {0}: {1}', pod, cause),
    remedy: (pod = '') => l10n.t('Repair pod {0} first.', pod),
  },
  'network-plugin-missing': {
    summary: (set = '', cause = '') => l10n.t('CNI {0} missing: {1}', set, cause),
    remedy: (set = '', cause = '', namespace = '', remedy = '') =>
      l10n.t('Fix DaemonSet {0}/{1} first: {2} {3}', namespace, set, sentence(cause), remedy),
  },
  'sandbox-failed': {
    summary: (why = '') => l10n.t('Sandbox failed: {0}', why),
    remedy: () => l10n.t("Check the logs of the node's kubelet and container runtime."),
  },
  'creation-slow': {
    summary: (time = '') => l10n.t('Containers not created for {0}', time),
    remedy: () => l10n.t("Check the logs of the node's kubelet and container runtime."),
  },
} satisfies Record<string, CauseType>;

const pullRemedy: Text = () => l10n.t("Check the image's name, and the node's access to the registry.");

const images = {
  'registry-rate-limit': {
    messages: from('image', /toomanyrequests|rate limit|Too Many Requests/i),
    summary: () => l10n.t('Registry rate limit reached'),
    remedy: () => l10n.t('Add imagePullSecrets, or use a mirror.'),
  },
  'image-platform': {
    messages: from(
      'image',
      /no match for platform|no matching manifest for|no image found in (?:manifest list|image index)/,
    ),
    summary: () => l10n.t("No image for the node's platform"),
    remedy: () =>
      l10n.t('Use a multi-architecture image, or select nodes with kubernetes.io/arch and kubernetes.io/os.'),
  },
  'registry-certificate': {
    messages: from('image', /x509: |HTTP response to HTTPS client/),
    summary: () => l10n.t('Registry TLS certificate not trusted'),
    remedy: () =>
      l10n.t("Give the registry a valid certificate, or configure the nodes' runtime to trust it."),
  },
  'node-disk-full': {
    messages: from(['image', 'sandbox', 'start'], /no space left on device/i),
    summary: () => l10n.t("No space left on the node's disk"),
    remedy: () => l10n.t('Free up space on the node, or give it a larger disk.'),
  },
  'image-denied': {
    messages: from(
      'image',
      /unauthorized|authentication required|(?<!permission )denied|forbidden|no basic auth credentials|authorization failed/i,
    ),
    summary: (image = '') => l10n.t('No access to image {0}', image),
    remedy: () => l10n.t("Check the image's name and the pod's imagePullSecrets."),
  },
  'registry-unreachable': {
    messages: from(
      'image',
      /no such host|server misbehaving|connection refused|connection reset|timeout|unreachable|no route to host|deadline exceeded/i,
    ),
    summary: (image = '') => l10n.t('Registry unreachable: {0}', image),
    remedy: pullRemedy,
  },
  'image-name-invalid': {
    messages: from('image', /invalid reference|parse image/i),
    summary: (image = '') => l10n.t('Invalid image name: {0}', image),
    remedy: () => l10n.t("Correct the image's name in the pod template."),
  },
  'image-not-found': {
    messages: from('image', /not found|manifest unknown/i),
    summary: (image = '') => l10n.t('Image not found: {0}', image),
    remedy: () => l10n.t("Correct the image's name or tag, or push the image."),
  },
  'image-not-on-node': {
    messages: from('image', /not present with pull policy/i),
    summary: (image = '') => l10n.t('Image not on the node: {0}', image),
    remedy: () => l10n.t('Load the image onto the node, or change imagePullPolicy.'),
  },
  'pull-secret-missing': {
    summary: (name = '') => l10n.t('Pull secret {0} not found', name),
    remedy: () => l10n.t("Create the Secret in the pod's namespace."),
  },
  'pull-failed': { summary: (image = '') => l10n.t("Can't pull image {0}", image), remedy: pullRemedy },
  'pull-slow': { summary: (time = '') => l10n.t('Pulling the image for {0}', time), remedy: pullRemedy },
} satisfies Record<string, CauseType>;

const containers = {
  'runs-as-root': {
    messages: from('start', /runAsNonRoot and image will run as root|runAsUser breaks non-root policy/),
    summary: () => l10n.t('Image runs as root despite runAsNonRoot'),
    remedy: () => l10n.t('Set runAsUser to a user that the image supports.'),
  },
  'user-not-numeric': {
    messages: from('start', /image has non-numeric user/),
    summary: () => l10n.t('runAsNonRoot needs a numeric user'),
    remedy: () => l10n.t("Set runAsUser to the ID of the image's user."),
  },
  'command-not-executable': {
    messages: from(['start', 'log'], /exec: \\?"([^"\\]+)\\?": [^"]*permission denied/),
    summary: (command = '') => l10n.t('Command not executable: {0}', command),
    remedy: () => l10n.t("Make the file executable. For a ConfigMap, set the volume's defaultMode."),
  },
  'command-not-found': {
    messages: from(
      ['start', 'log'],
      /exec: \\?"([^"\\]+)\\?": /,
      /: ([^\s:]+): command not found$/,
      /sh: (?:(?:line )?\d+: )?([^\s:]+): not found$/,
    ),
    summary: (command = '') => l10n.t('Command not found: {0}', command),
    remedy: () => l10n.t("Correct the container's command, or use an image that has it."),
  },
  'mount-not-shared': {
    messages: from('start', /is mounted on "?([^ "]+)"? but it is not a shared/),
    summary: (path = '') => l10n.t('Not a shared mount on the node: {0}', path),
    remedy: () => l10n.t('Make it shared with mount --make-rshared, or remove mountPropagation.'),
  },
  'start-failed': {
    summary: (why = '') => l10n.t("Can't start: {0}", why),
    remedy: () => l10n.t("Check the container's settings and mounts."),
  },
  'hook-failed': {
    summary: () => l10n.t('postStart hook failed'),
    remedy: () => l10n.t("Correct the container's postStart hook."),
  },
  'hook-slow': {
    summary: (time = '') => l10n.t('postStart hook has run for {0}', time),
    remedy: () =>
      l10n.t("Check what the postStart hook is waiting for. The pod can't become ready before it ends."),
  },
  'hook-suspected': {
    summary: () => l10n.t('postStart hook may not have finished'),
    remedy: () => l10n.t("Check what the postStart hook waits for, and the log of the node's kubelet."),
  },
  starting: {
    summary: (name = '') => l10n.t('Waiting for container {0}', name),
    remedy: wait,
    isNormal: true,
  },
  'init-busy': {
    summary: (name = '', time = '') => l10n.t('Init {0} has run for {1}', name, time),
    remedy: () => l10n.t('Wait as long as its log shows progress.'),
    isMild: true,
  },
  'init-slow': {
    summary: (name = '', time = '') => l10n.t('Init {0} has run for {1}', name, time),
    remedy: () => l10n.t("Read the init container's log to see what it is waiting for."),
  },
  'out-of-memory': {
    summary: (limit = '') => (limit ? l10n.t('OOMKilled (limit {0})', limit) : 'OOMKilled'),
    remedy: () => l10n.t("Raise the memory limit, or lower the program's heap or cache."),
  },
  'disk-full': {
    messages: from(
      'log',
      /^(?!.*(?:shared memory|\/dev\/shm|semget|inotify)).*?(?:no space left on device|disk (?:is )?full|disk quota exceeded|errno:? 28\b)/i,
    ),
    summary: () => l10n.t('No space left on device'),
    remedy: () => l10n.t('Grow the volume, or delete data from it.'),
    command: 'growVolumes',
  },
  'permission-denied': {
    messages: from(
      'log',
      /^(?=(?:.*?[\s"'‘(])?\/\w).*?(?:permission denied|AccessDeniedException|operation not permitted|EACCES)/i,
    ),
    summary: (path = '') => l10n.t('Permission denied: {0}', path),
    remedy: () => l10n.t("Check runAsUser, fsGroup and the container's capabilities."),
    command: 'showPreviousLog',
  },
  'not-permitted': {
    messages: from('log', /^(.*operation not permitted.*)/i),
    summary: (line = '') => errorFirst(line),
    remedy: () =>
      l10n.t("Check the container's securityContext: its capabilities, runAsUser and seccomp profile."),
    command: 'showPreviousLog',
  },
  'read-only-file-system': {
    messages: from('log', /read-only (?:file system|directory)/i),
    summary: (path = '') =>
      path ? l10n.t('Read-only file system: {0}', path) : l10n.t('Read-only file system'),
    remedy: () => l10n.t('Mount a writable volume at this path.'),
    command: 'showPreviousLog',
  },
  'address-in-use': {
    messages: from('log', /address (?:already )?in use/i),
    summary: () => l10n.t('Address already in use'),
    remedy: () => l10n.t('Use another port. With hostNetwork, a program on the node can have it.'),
    command: 'showPreviousLog',
  },
  'api-forbidden': {
    messages: from('log', /is forbidden: User \S+ cannot (\w+) (?:resource ")?([\w/]+)/),
    summary: (verb = '', resource = '') => l10n.t('RBAC forbids to {0} {1}', verb, resource),
    remedy: () => l10n.t("Grant this permission to the pod's ServiceAccount."),
    command: 'showPreviousLog',
  },
  'connection-failed': {
    messages: from('log', /dial tcp (\S+): (?:connect: )?(i\/o timeout|connection refused|no route to host)/),
    summary: (address = '', why = '') => l10n.t("Can't reach {0}: {1}", address, why),
    remedy: () => l10n.t("Check that this server is running, and the pod's network."),
    command: 'showPreviousLog',
  },
  'open-files': {
    messages: from(['log', 'start'], /too many open files/i),
    summary: () => l10n.t('Too many open files'),
    remedy: () => l10n.t("Raise the node's limit of open files, or its fs.inotify.max_user_instances."),
    command: 'showPreviousLog',
  },
  'max-map-count': {
    messages: from('log', /vm\.max_map_count \[\d+\] is too low/),
    summary: () => l10n.t("The node's vm.max_map_count is too low"),
    remedy: () => l10n.t('Raise it on the nodes, or set node.store.allow_mmap to false.'),
  },
  'wrong-architecture': {
    messages: from(['log', 'start'], /exec format error/),
    summary: () => l10n.t('Wrong architecture: exec format error'),
    remedy: () =>
      l10n.t("Use an image for the node's architecture, or select nodes with kubernetes.io/arch."),
  },
  'data-damaged': {
    messages: from(
      'log',
      /^(.*(?:reading the append only file|(?:OOM|error) loading (?:the )?DB|valid checkpoint record|incorrect checksum in control file).*)/i,
      /^(.*(?:RDB error detected|checksum mismatch in datafile|EOFException in FileTxnLog).*)/i,
      // glibc uses the same word for the heap.
      /^(?!double free|\w+\(\): )(.*corrupt(?! jarfile|ed size vs|ed double-linked).*)/i,
      /^(.*(?:(?:invalid|bad) magic|crc (?:mismatch|check failed)|segments are not sequential|unable to load database|safe to bootstrap).*)/i,
    ),
    summary: firstSentence,
    remedy: () =>
      l10n.t("If the pod's data is damaged, use Repair Pod to run a repair tool on it, or restore a backup."),
    command: 'showPreviousLog',
  },
  'data-in-use': {
    messages: from(
      'log',
      /^(?=.*unable to lock)(.*(?:error: 11|temporarily unavailable).*)/i,
      /^(.*Kafka instance in another process.*)/,
    ),
    summary: (line = '') => line.split('. ', 1)[0] ?? '',
    remedy: () =>
      l10n.t("Another process or NFS client has locked this file. Stop it, and don't delete the file."),
    command: 'showPreviousLog',
  },
  'data-locked': {
    messages: from('log', /^(?=.*(?:\block ?file|\.lock\b))(.*(?:exists|is empty|bogus).*)/i),
    summary: firstSentence,
    remedy: () =>
      l10n.t(
        'Check that no other server uses this data. Only if none does, use Repair Pod to remove the lock file.',
      ),
    command: 'showPreviousLog',
  },
  crash: {
    summary: (line = '', code = '') =>
      line ? l10n.t('{0} (exit code {1})', line, code) : l10n.t('Exit code {0}', code),
    remedy: readLog,
    command: 'showPreviousLog',
  },
  'silent-exit': {
    summary: (code = '') => l10n.t('Exit code {0}, no error in the log', code),
    remedy: () =>
      l10n.t(
        "Read the whole log, turn on the program's debug output, or use Repair Pod to run its command by hand.",
      ),
    command: 'showPreviousLog',
  },
  'crash-signal': {
    summary: (signal = '', code = '') => l10n.t('{0} (exit code {1})', signalText(signal), code),
    remedy: signalRemedy,
    command: 'showPreviousLog',
  },
  'exits-normally': {
    summary: () => l10n.t('Keeps exiting with exit code 0'),
    remedy: () =>
      l10n.t(
        "Read the previous container's log to see whether the program was stopped, for example by a probe. If it ends by itself, keep it running in the foreground.",
      ),
    command: 'showPreviousLog',
  },
  'restart-loop': {
    summary: (cause = '') => l10n.t('Keeps restarting: {0}', cause),
    remedy: (_cause, remedy = readLog()) => remedy,
    command: 'showPreviousLog',
  },
  'login-rejected': {
    // The clients of MySQL, PostgreSQL and MongoDB.
    messages: from(
      'probe',
      /^Startup probe failed: [^]*?ERROR 1(?:044|045|049|130) \(\w+\): (.*)/,
      /^Startup probe failed: [^]*?FATAL: +(password authentication failed.*|no pg_hba\.conf entry.*|database "[^"]*" does not exist)/,
      /^Startup probe failed: [^]*?MongoServerError: (Authentication failed)/,
    ),
    summary: (why = '') => l10n.t('Login rejected: {0}', why),
    remedy: () =>
      l10n.t(
        "If the password was changed, update the pod's Secret and delete the pod. If the user or database was removed, correct the startup probe. If the first start was interrupted and the volume has never held your data, use Replace Volume.",
      ),
  },
  'probe-failed': {
    messages: from(
      'probe',
      /^(\w+ probe) failed: HTTP probe failed with statuscode: (\d+)/,
      /^(\w+ probe) \w+: [^]*?(connection refused|no route to host|executable file not found|timed out|deadline exceeded|HTTP response to HTTPS client)/,
      /^(\w+ probe) \w+:?\s*([^]*)/,
    ),
    summary: (probe = '', output = '') => {
      const why = probeOutput(output).replace(/^\d+$/, 'HTTP $&').replace('deadline exceeded', 'timed out');
      return why === '' ? l10n.t('{0} failed', probe) : l10n.t('{0} failed: {1}', probe, why);
    },
    remedy: () =>
      l10n.t("Read the container's log. If the program is fine, correct the probe, or give it more time."),
  },
  'probe-suspected': {
    summary: (probe = '') => l10n.t('{0} may have failed', probe),
    remedy: () =>
      l10n.t(
        "Check the previous container's log for a shutdown. If it has one, correct the probe, or give it more time.",
      ),
    command: 'showPreviousLog',
  },
  'container-not-ready': {
    summary: (name = '') => l10n.t('Container {0} is not ready', name),
    remedy: () => l10n.t("Read the container's log, and check its probes."),
  },
  'readiness-gate': {
    summary: (gate = '') => l10n.t('Readiness gate {0}', gate),
    remedy: () => l10n.t('Check the controller that sets this condition, such as that of a load balancer.'),
  },
} satisfies Record<string, CauseType>;

const lifecycle = {
  'evicted-by-node': {
    messages: from('pod', /The node was low on resource: ([\w-]+)/, /node had condition: \[(\w+)/),
    summary: (resource = '') =>
      resource.endsWith('Pressure')
        ? l10n.t('Evicted: node has {0}', resource)
        : l10n.t('Evicted: node low on {0}', resource),
    remedy: () => l10n.t("Set requests that match the pod's usage, or free up the node."),
  },
  'evicted-by-limit': {
    messages: from(
      'pod',
      /Usage of (EmptyDir) volume/,
      /(ephemeral) local storage usage exceeds/,
      /exceeded its local (ephemeral) storage limit/,
    ),
    summary: (what = '') =>
      what === 'EmptyDir'
        ? l10n.t('Evicted: emptyDir is over its limit')
        : l10n.t('Evicted: ephemeral storage limit'),
    remedy: () => l10n.t('Raise the limit, or write the files to a persistent volume.'),
  },
  'eviction-loop': {
    summary: (count = '', cause = '') => l10n.t('Evicted {0} times: {1}', count, cause),
    remedy: () => l10n.t("Raise the pod's limit for this resource, or free up the node."),
  },
  'pod-failed': {
    summary: verbatim,
    remedy: () => l10n.t("Check the pod's events. Its controller re-creates it."),
  },
  finalizer: {
    summary: (name = '') => l10n.t('Blocked by finalizer {0}', name),
    remedy: () =>
      l10n.t(
        'Repair the controller that owns the finalizer. If it is gone, remove the finalizer from the pod.',
      ),
  },
  'termination-slow': {
    summary: (time = '') => l10n.t('Terminating for {0}', time),
    remedy: () =>
      l10n.t(
        "Check the node's kubelet and the unmounting of volumes. Force the deletion only if the containers have stopped.",
      ),
  },
  'kill-failed': {
    summary: (why = '') => l10n.t("Can't stop the pod: {0}", why),
    remedy: () => l10n.t("Check the node's container runtime and network plugin."),
  },
  'repair-undone': {
    summary: () => l10n.t('Data at risk: image restored during repair'),
    remedy: () =>
      l10n.t('The server can run again. Stop your repair tools, then run Repair Pod again or Finish Repair.'),
    command: 'repairPod',
  },
  'repair-stopping': {
    summary: (time = '') => l10n.t('Stopping for repair since {0}', time),
    remedy: () => l10n.t('Wait until the containers have stopped. Finish Repair starts the pod again.'),
    command: 'finishRepair',
    isMild: true,
  },
  repair: {
    summary: (time = '') =>
      time ? l10n.t('Stopped for repair since {0}', time) : l10n.t('Stopped for repair'),
    remedy: () =>
      l10n.t(
        'When the data is repaired, use Finish Repair. For another terminal, run Repair Pod on the pod.',
      ),
    command: 'finishRepair',
    isMild: true,
  },
  'rollout-blocked': {
    summary: (pod = '') => l10n.t('Rollout blocked by outdated pod {0}', pod),
    remedy: () =>
      l10n.t('The controller waits for a pod with the old template. Use Unblock Rollout to replace it.'),
    command: 'unblockRollout',
  },
  'rollout-failed': {
    summary: (pod = '') => l10n.t('Rollout blocked by {0}', pod),
    remedy: () => l10n.t('The new template causes this. Correct it, or use Roll Back.'),
    command: 'rollBack',
  },
  'update-on-delete': {
    summary: (updated = '', all = '') => l10n.t('{0}/{1} updated (OnDelete)', updated, all),
    remedy: () => l10n.t('Pods get the new template only when they are deleted. Use Restart.'),
    isNormal: true,
  },
  waiting: { summary: verbatim, remedy: wait, isNormal: true },
  unknown: { summary: verbatim, remedy: () => l10n.t("Read the pod's events and log.") },
} satisfies Record<string, CauseType>;

const workload = {
  'ordered-deadlock': {
    summary: (pod = '') => l10n.t('May need peers that wait for {0}', pod),
    remedy: (pod = '') =>
      l10n.t(
        'If {0} needs its peers to become ready, set podManagementPolicy to Parallel. This requires re-creating the StatefulSet.',
        pod,
      ),
  },
  'dependency-down': {
    summary: (host = '') => l10n.t("Can't reach {0}, which is not ready", host),
    remedy: (host = '') => l10n.t('Repair {0} first.', host),
  },
  'template-flapping': {
    summary: (manager = '') => l10n.t('Template keeps changing: {0}', manager),
    remedy: (manager = '') =>
      l10n.t('Use Show Revisions to see what changes, and correct or pause {0}.', manager),
  },
  settling: {
    summary: () => l10n.t('Ready, but not available yet'),
    remedy: () =>
      l10n.t('Wait, or lower minReadySeconds. The time starts again whenever the pod is not ready.'),
    isNormal: true,
  },
  'readiness-flapping': {
    summary: () => l10n.t('Not available: readiness keeps changing'),
    remedy: () =>
      l10n.t(
        'Find out why the readiness probe fails at times, raise its failureThreshold, or lower minReadySeconds.',
      ),
    isMild: true,
  },
  'clock-ahead': {
    summary: (node = '') => l10n.t('Not available: clock is ahead on {0}', node),
    remedy: () => l10n.t('Synchronize the clocks of the node and the control plane, then delete the pod.'),
    isMild: true,
  },
  'not-available': {
    summary: () => l10n.t('Pods are ready, but not available'),
    remedy: () =>
      l10n.t(
        'Check kube-controller-manager and its clock. Any change to the workload, such as an annotation, makes it count again.',
      ),
  },
  'nodes-tainted': {
    summary: (taint = '', count = '') =>
      count === '1'
        ? l10n.t('Taint {0} excludes 1 node', taint)
        : l10n.t('Taint {0} excludes {1} nodes', taint, count),
    remedy: () => l10n.t('If the DaemonSet should run there, add a toleration to the pod template.'),
    isNormal: true,
  },
  'nodes-excluded': {
    summary: (count = '', all = '') => l10n.t('Excluded from {0} of {1} nodes', count, all),
    remedy: () =>
      l10n.t(
        "If the DaemonSet should run there, change the nodes' labels, or the template's selectors or tolerations.",
      ),
    isNormal: true,
  },
} satisfies Record<string, CauseType>;

/** The causes by stage, in the order in which a pod passes them. */
export const stages = {
  creation,
  claims,
  scheduling,
  placement,
  volumes,
  sandbox,
  images,
  containers,
  lifecycle,
  workload,
};

const all = {
  ...creation,
  ...claims,
  ...scheduling,
  ...placement,
  ...volumes,
  ...sandbox,
  ...images,
  ...containers,
  ...lifecycle,
  ...workload,
};

export type CauseCode = keyof typeof all;

export const causeTypes: Readonly<Record<CauseCode, CauseType>> = all;

/** A cause with the values for its texts. */
export interface Match {
  readonly cause: CauseCode;
  readonly values: readonly string[];
}

/** Returns the first cause in the table that a message proves. */
export function matchMessage(source: MessageSource, message: string): Match | undefined {
  for (const [cause, { messages }] of Object.entries(causeTypes) as [CauseCode, CauseType][]) {
    if (!messages?.from.includes(source)) continue;
    for (const pattern of messages.patterns) {
      const groups = pattern.exec(message)?.slice(1);
      if (groups) return { cause, values: groups.map((group: string | undefined) => group ?? '') };
    }
  }
  return undefined;
}
