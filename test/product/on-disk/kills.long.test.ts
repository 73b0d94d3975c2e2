import './kills.system.test.ts';
