// The entry point of the navigation and rename chunk. The chunk is loaded on demand, because it includes the schema.
export { linksIn } from '../../../manifests/language/links.ts';
export { Names } from '../../../manifests/workspace/names.ts';
export { placeOf } from '../../../manifests/workspace/occurrence.ts';
export { rename, renameable } from '../../../manifests/language/rename.ts';
