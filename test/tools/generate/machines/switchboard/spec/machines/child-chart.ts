export * from '../../../../../../../spec/machines/child-chart.ts';
