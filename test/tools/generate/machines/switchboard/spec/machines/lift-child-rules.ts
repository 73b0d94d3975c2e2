export * from '../../../../../../../spec/machines/lift-child-rules.ts';
