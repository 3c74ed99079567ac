// The texts, causes and order of rows. `RowTree` loads this file lazily, so import only types from it.
export { rowCause } from '../../views/rows/rowCause.ts';
export { present } from '../../views/text/present.ts';
export { comesFirst, onlyProblems, problemRank } from './problems.ts';
