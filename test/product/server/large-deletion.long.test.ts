import './large-deletion.system.test.ts';
