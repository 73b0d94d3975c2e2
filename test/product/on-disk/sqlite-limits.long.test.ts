import './sqlite-limits.system.test.ts';
