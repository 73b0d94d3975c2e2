// Generated from spec/ by tools/generate.
// Do not edit: change the source and run `npm run generate`.

export type * from '../spec/admission.ts';
export {
  campaignBarOf,
  cardOf,
  descendsFrom,
  disputedFounder,
  hasHistory,
  isSuccessor,
  NO_ID,
  phaseOf,
  plansAgree,
  startState,
  takesMessage,
} from '../spec/rules/cards.ts';
export {
  hasMajority,
  hasMajorityWithout,
  mayHaveBegun,
  stageOfClaim,
  unrecordedHolders,
} from '../spec/rules/group-names.ts';
export { foundingBarOf } from '../spec/rules/host-founders.ts';
