export type * from '../../../../../../spec/children.ts';
