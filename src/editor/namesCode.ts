// The entry point of the navigation and rename chunk. The chunk is loaded on demand, because it includes the schema.
export { linksIn } from '../language/links.ts';
export { Names } from '../workspace/names.ts';
export { placeOf } from '../workspace/occurrence.ts';
export { rename, renameable } from '../language/rename.ts';
