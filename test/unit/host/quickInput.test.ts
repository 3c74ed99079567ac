import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../support/fakeVscode.ts';

const { pickMany, pickSome } = await import('../../../src/host/quickInput.ts');

const descriptions = { billing: '', 'shop-eu': 'Crashing', shop: '', 'shop-us': 'Crashing' };

/** Returns the labels that are chosen after the answers and Enter. `picked` is checked at first. */
async function choose(picked: readonly string[], ...answers: readonly string[]): Promise<readonly string[]> {
  fake.reset(...answers, 'Enter');
  const choices = Object.entries(descriptions).map(([label, description]) => ({
    label,
    description,
    picked: picked.includes(label),
  }));
  const chosen = await pickSome(choices, { label: 'All pods' }, { title: '', placeHolder: '' });
  return chosen.map(({ label }) => label);
}

const cases: Readonly<Record<string, readonly [picked: string[], answers: string[], expected: string[]]>> = {
  'keeps the selection': [['shop'], [], ['shop']],
  'selects the typed name, and not the longer ones': [[], ['Type shop'], ['shop']],
  'selects the only match of a part': [[], ['Type  BILL'], ['billing']],
  'selects all matches of a part': [[], ['Type shop-'], ['shop-eu', 'shop-us']],
  'selects the matches of a description': [[], ['Type crash'], ['shop-eu', 'shop-us']],
  'replaces the earlier selection with the match': [['shop'], ['Type billing'], ['billing']],
  'selects all, if that is the match': [['shop'], ['Type all'], []],
  "doesn't select all, if a choice matches too": [[], ['Type l'], ['billing']],
  'adds the match to what the user has checked': [[], ['shop', 'Type billing'], ['billing', 'shop']],
  'selects the highlighted match': [[], ['Type shop', 'Highlight shop-us'], ['shop-us']],
  'selects the highlighted choice': [[], ['Highlight shop-us'], ['shop-us']],
  'takes only the checked matches': [[], ['Type shop', 'shop-eu', 'Highlight shop'], ['shop-eu']],
  'leaves out a match that was unchecked': [['billing', 'shop'], ['Type shop', 'shop'], ['billing']],
  'takes what is checked after the text was cleared': [
    [],
    ['Type sh', 'shop', 'Type ', 'Highlight billing'],
    ['shop'],
  ],
  'waits for a text that matches': [[], ['Type shpo', 'Enter', 'Type shop'], ['shop']],
};

for (const [name, [picked, answers, expected]] of Object.entries(cases))
  test(`Enter ${name}`, async () => assert.deepEqual(await choose(picked, ...answers), expected));

test('a picker without a choice for all also selects the match, and is canceled by an empty selection', async () => {
  const choices = [{ label: 'billing' }, { label: 'shop' }];
  const options = { title: '', placeHolder: '' };
  fake.reset('Type shop', 'Enter');
  assert.deepEqual(await pickMany(choices, options), [{ label: 'shop' }]);
  fake.reset('shop', 'shop', 'Enter');
  await assert.rejects(pickMany(choices, options), { code: 'cancelled' });
});
