/** Clicks the questions that the page of a live cluster offers, and checks their answers. */

import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { eventually } from './eventually.ts';

/** For each question, the pattern of its answer. */
const answers: readonly (readonly [RegExp, string])[] = [
  [/Why does (n\d) lead (term \d+)\?/, '^$1 leads $2.*majorityGranted holds'],
  [/Why does (n\d) vote for (n\d)\?/, '^$1 votes for $2.*logIsUpToDate holds'],
  [/Why would (n\d) vote for (n\d)\?/, '^$1 would vote for $2.* holds'],
  [/Why does (n\d) refuse\?/, '^$1 refuses its (pre-)?vote: '],
  [/Why does (n\d) not win\?/, '^$1 has [01] of 3 (pre-)?votes; 2 are needed'],
  [/Why is there no leader\?/, '^No server asks for votes now|^n. has [01] of 3 (pre-)?votes; 2 are'],
  [/Why is .* not committed\?/, '^. of 3 servers ha(s|ve) it|^Only a leader commits'],
  [/Why does the client get no response\?/, 'responds when|must first apply'],
];

/** Stops at the shown moment, and returns to it after each answer. Resolves with the questions. */
export async function askEveryQuestion(page: Page): Promise<readonly string[]> {
  const slider = page.locator('input[aria-label=Moment]');
  // At the newest moment, the page follows the cluster, and a question may end before it is clicked.
  const moment = await slider.evaluate(({ value, max }) => String(Math.min(value, max - 1)));
  const asked: string[] = [];
  for (;;) {
    await slider.fill(moment);
    await page.locator(`[data-explained="${moment}"]`).waitFor();
    const offered = await page.locator('.why-questions button').allTextContents();
    const question = offered.find((one) => !asked.includes(one));
    if (question === undefined) return asked;
    await checkAnswer(page, question);
    asked.push(question);
  }
}

async function checkAnswer(page: Page, question: string): Promise<void> {
  const [pattern = '', expected = ''] = answers.find(([one]) => one.test(question)) ?? [];
  expect(expected, `the answer to "${question}"`).not.toBe('');
  await page.getByRole('button', { name: question, exact: true }).click();
  const answer = page.locator('.why-answer > p, .why-step.is-selected').first();
  await eventually(() => answer.textContent()).toMatch(new RegExp(question.replace(pattern, expected)));
  for (const close of await page.getByRole('button', { name: 'Close the answer' }).all()) await close.click();
}
