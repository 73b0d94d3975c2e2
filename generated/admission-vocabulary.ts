// Generated from spec/ by tools/generate.
// Do not edit: change the source and run `npm run generate`.

export type * from '../spec/admission.ts';
export {
  abstains,
  cardOf,
  descendsFrom,
  hasHistory,
  isSuccessor,
  mayCampaign,
  NO_ID,
  phaseOf,
  plansAgree,
  takesMessage,
} from '../spec/rules/cards.ts';
