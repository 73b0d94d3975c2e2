import './differential.system.test.ts';
