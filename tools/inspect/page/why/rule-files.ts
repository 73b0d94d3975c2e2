/** The source of the rules, for display. It is loaded after the first explanation. */

import { rulesIn } from '../../why/rule-source.ts';

export const rules = rulesIn(
  import.meta.glob<string>('../../../../spec/rules/**/*.ts', {
    query: '?raw',
    import: 'default',
    eager: true,
  }),
);
