import type { TextRange } from '../../../base/text.ts';
import { findFieldRange } from '../../../manifests/yaml/locate.ts';
import type { KubeObject, Manifest } from '../../../manifests/yaml/parse.ts';
import { isAboutText } from '../../../operations/apply/isAboutText.ts';
import type { ApplyOutcome } from '../../../plans/model/applyOutcome.ts';

/** An error or warning from the API server about a token in a manifest. */
export interface ServerFinding {
  readonly range: TextRange;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** The field path in the server's message, or ''. */
  readonly field: string;
}

/**
 * Maps the errors and warnings from an apply operation to positions in the manifest. There is one outcome for
 * each object, in the same order. Errors without a field are shown at the object's `kind`.
 */
export function serverFindings(
  manifest: Manifest,
  outcomes: readonly ApplyOutcome[],
): readonly ServerFinding[] {
  const objects = manifest.documents.flatMap((document) => document.objects);
  return outcomes.flatMap((outcome, i) => {
    const object = objects[i];
    return object ? locateOutcome(object, outcome) : [];
  });
}

function locateOutcome(object: KubeObject, outcome: ApplyOutcome): readonly ServerFinding[] {
  const put = (severity: ServerFinding['severity'], field: string, message: string): ServerFinding => ({
    range: findFieldRange(object, field),
    severity,
    message,
    field,
  });
  switch (outcome.type) {
    case 'deferred':
      return [];
    case 'created':
    case 'configured':
    case 'unchanged':
      return outcome.warnings.map((warning) => put('warning', leadingPath(object, warning), warning));
    case 'failed':
      if (!isAboutText(outcome.error)) return [];
      return outcome.causes.length === 0
        ? [put('error', '', outcome.error.message)]
        : outcome.causes.map(({ field, message }) => put('error', field, message));
  }
}

/** Returns the field path at the start of a warning: `spec.template.spec.containers[0].env[1]: hides …`. */
function leadingPath(object: KubeObject, warning: string): string {
  const path = /^([\w.[\]"=,/-]+):? /.exec(warning)?.[1] ?? '';
  const [first] = path.split(/[.[]/);
  return first && object.node.byKey.has(first) ? path : '';
}
