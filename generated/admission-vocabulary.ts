// Generated from spec/ by tools/generate.
// Do not edit: change the source and run `npm run generate`.

export type * from '../spec/admission.ts';
export {
  cardOf,
  descendsFrom,
  hasHistory,
  isSuccessor,
  NO_ID,
  plansAgree,
  takesMessage,
} from '../spec/rules/cards.ts';
