import { fieldsOf, itemsOf, textOf } from './container.ts';
import { imageName } from './imageReference.ts';

const HELPER = /exporter|reload|sidecar/;

/**
 * Returns the name of the container that a set, given as JSON, is there for. Not every chart lists it first:
 * Prometheus' starts with its config reloader.
 */
export function findMainContainer(set: unknown): string {
  const { metadata, spec } = fieldsOf(set);
  const template = fieldsOf(fieldsOf(spec)['template']);
  const { annotations, labels } = fieldsOf(template['metadata']);
  const containers = itemsOf(fieldsOf(template['spec'])['containers']).map((container) => {
    const { name, image } = fieldsOf(container);
    return { name: textOf(name) ?? '', image: textOf(image) ?? '' };
  });
  const defaultName = fieldsOf(annotations)['kubectl.kubernetes.io/default-container'];
  const appNames = [fieldsOf(labels)['app.kubernetes.io/name'], fieldsOf(metadata)['name']];
  const words = `-${appNames.map(textOf).join('-')}-`;
  const main =
    containers.find(({ name }) => name === defaultName) ??
    containers.find(({ image }) => words.includes(`-${imageName(image)}-`)) ??
    containers.find(({ image }) => !HELPER.test(imageName(image))) ??
    containers[0];
  return main?.name ?? '';
}
