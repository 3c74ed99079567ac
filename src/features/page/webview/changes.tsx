import * as l10n from '@vscode/l10n';
import type { Button, ChangeLine, RecentChanges } from '../page.ts';
import { Codicon } from './parts.tsx';
import { send } from './vscode.ts';

interface Props {
  readonly changes: RecentChanges;
  readonly buttons: ReadonlyMap<string, readonly Button[]>;
}

/** The last restart of each container, and the revisions. */
export function Changes({ changes: { writer, lines, notes, isLoading }, buttons }: Props) {
  return (
    <section>
      <div class="bar">
        <h2 id="changes">{l10n.t('Recent changes')}</h2>
        <p class="soft">{isLoading ? l10n.t('Loading…') : writer}</p>
      </div>
      {lines.length > 0 && (
        <table class="changes" aria-labelledby="changes">
          <tbody>
            {lines.map((line) => (
              <Line
                key={line.id}
                line={line}
                fix={buttons.get(line.id)?.find(({ command }) => command === 'fixInEditor')}
              />
            ))}
          </tbody>
        </table>
      )}
      {notes.map((note) => (
        <p class="soft">{note}</p>
      ))}
    </section>
  );
}

function Line({ line, fix }: { line: ChangeLine; fix: Button | undefined }) {
  const { id, icon, title, lines, remedy, age, time } = line;
  return (
    <tr>
      <th scope="row">
        <Codicon icon={icon} /> {title}
      </th>
      <td>
        {lines.map((text) => (
          <div>{text}</div>
        ))}
        {remedy && (
          <div class="remedy">
            <p class="soft">{l10n.t('Next step: {0}', remedy)}</p>
            {fix && (
              <button
                aria-label={`${fix.title}: ${[title, ...lines].join(', ')}`}
                onClick={() => send({ type: 'run', command: fix.command, member: id })}
              >
                {fix.title}
              </button>
            )}
          </div>
        )}
      </td>
      <td title={time}>{age}</td>
    </tr>
  );
}
