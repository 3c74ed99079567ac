import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logText, UserError } from '../../../src/base/errors.ts';
import { loggedReasons } from '../../../src/kube/http/loggedReasons.ts';

test('logs an unexpected error without the text that it quotes', () => {
  const mistakes = [
    () => JSON.parse('{"password": hunter2}') as unknown,
    () => 'key' in ('hunter2' as unknown as object),
    () => assert.fail('Bad indentation (2:1)\n\n    at hunter2\n'),
  ];
  for (const mistake of mistakes) {
    assert.throws(mistake, (error: Error) => {
      assert.match(error.message, /hunter2/);
      assert.doesNotMatch(logText(error), /hunter2/);
      assert.match(logText(error), /^\w+Error: \w+ \w+\n.*logText\.test\.ts/s);
      return true;
    });
  }
});

test('logs the message of an expected error only if it is about the connection', () => {
  const logged = (...data: ConstructorParameters<typeof UserError>) => logText(new UserError(...data));
  assert.equal(logged({ code: 'invalid', message: "The chart can't be rendered: hunter2" }), 'invalid');
  assert.equal(
    logged({ code: 'credentials', reason: 'SignIn', message: 'The plugin failed.\n+ login hunter2' }),
    'credentials (SignIn): The plugin failed.',
  );
});

test("a webhook's explanation isn't logged, even if it starts like a rule", () => {
  const message = 'admission webhook "check.example.test" denied the request';
  const causes = [{ field: 'spec.password', message: 'Forbidden: must be longer than plum42' }];
  assert.doesNotMatch(loggedReasons({ message, details: { causes } }).join(), /plum42/);
});
