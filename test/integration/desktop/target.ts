/** The pod to which the test forwards. Its port returns everything that it receives. */
export const target = {
  kind: 'StatefulSet',
  namespace: 'desktop',
  name: 'echo',
  ordinal: 0,
  port: 17_007,
} as const;
