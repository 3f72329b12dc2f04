// Objects as the Kubernetes API server stores them: as protobuf in an envelope, or as JSON.

import {asText} from './bytes.js';

const MAGIC = [0x6b, 0x38, 0x73, 0x00]; // "k8s" and a zero byte

/** The fields that all objects have in common. Others are shown by their numbers. */
const METADATA = {
  1: 'name', 2: 'generateName', 3: 'namespace', 5: 'uid', 7: 'generation', 8: 'creationTimestamp', 9: 'deletionTimestamp',
  10: 'deletionGracePeriodSeconds', 11: 'labels', 12: 'annotations', 13: 'ownerReferences', 14: 'finalizers',
  17: 'managedFields',
};
const OWNER = {1: 'kind', 3: 'name', 4: 'uid', 5: 'apiVersion', 6: 'controller', 7: 'blockOwnerDeletion'};

/** Messages that are nested deeper are not Kubernetes objects. */
const INDENT_MAX = 100;
const TIMES = new Set(['creationTimestamp', 'deletionTimestamp']);
const MAPS = new Set(['labels', 'annotations', 'data', 'binaryData']);

/** The other fields of the Kubernetes kinds that have no `spec` and `status`. */
const KINDS = {
  ConfigMap: {2: 'data', 3: 'binaryData', 4: 'immutable'},
  Secret: {2: 'data', 3: 'type', 5: 'immutable'},
  Event: {2: 'involvedObject', 3: 'reason', 4: 'message', 8: 'count', 9: 'type'},
  Lease: {2: 'spec'},
  ServiceAccount: {2: 'secrets', 3: 'imagePullSecrets'},
  Role: {2: 'rules'},
  ClusterRole: {2: 'rules', 3: 'aggregationRule'},
  RoleBinding: {2: 'subjects', 3: 'roleRef'},
  ClusterRoleBinding: {2: 'subjects', 3: 'roleRef'},
  Endpoints: {2: 'subsets'},
  EndpointSlice: {2: 'endpoints', 3: 'ports', 4: 'addressType'},
};
const OTHER_KINDS = {2: 'spec', 3: 'status'};

/** The kind and name of an object, and its text if it is stored as protobuf; null if the value is not an object. */
export function kubernetes(value) {
  return MAGIC.every((byte, at) => value[at] === byte) ? fromProtobuf(value) : fromJson(value);
}

function fromJson(value) {
  const text = value[0] === 0x7b ? asText(value) : null;
  if (text === null || !text.includes('"apiVersion"')) {
    return null;
  }
  try {
    const {apiVersion, kind, metadata} = JSON.parse(text);
    return typeof kind === 'string' && typeof metadata?.name === 'string'
      ? {kind: `${apiVersion} ${kind}`, name: fullName(metadata.namespace, metadata.name)}
      : null;
  } catch {
    return null;
  }
}

function fromProtobuf(value) {
  const envelope = fields(value.subarray(MAGIC.length)) ?? [];
  const type = fields(first(envelope, 1)) ?? [];
  const object = fields(first(envelope, 2)) ?? [];
  const metadata = fields(first(object, 1)) ?? [];
  const text = (message, number) => asText(first(message, number)) ?? '';
  const [apiVersion, kind] = [text(type, 1), text(type, 2)];
  return {
    kind: `${apiVersion} ${kind}`,
    name: fullName(text(metadata, 3), text(metadata, 1)),
    get text() {
      return [
        `apiVersion: ${apiVersion}`,
        `kind: ${kind}`,
        'metadata:',
        ...outline(metadata, METADATA, '  '),
        ...outline(object.filter(([number]) => number !== 1), KINDS[kind] ?? OTHER_KINDS, ''),
      ].join('\n');
    },
  };
}

function fullName(namespace, name) {
  return namespace ? `${namespace}/${name}` : name;
}

function first(message, number) {
  const found = message.find(([other, value]) => other === number && typeof value !== 'bigint');
  return found ? found[1] : new Uint8Array();
}

/** The fields of a protobuf message in order; null if the bytes are not a message. */
function fields(message) {
  const found = [];
  let at = 0;
  const varint = () => {
    let result = 0n;
    for (let shift = 0n; at < message.length && shift < 70n; shift += 7n) {
      const byte = message[at++];
      result |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) {
        return BigInt.asIntN(64, result);
      }
    }
    return -1n;
  };
  while (at < message.length) {
    const tag = Number(varint());
    const number = Math.floor(tag / 8);
    const kind = tag % 8;
    const length = {1: 8, 5: 4}[kind] ?? (kind === 2 ? Number(varint()) : 0);
    if (number < 1 || ![0, 1, 2, 5].includes(kind) || length < 0 || at + length > message.length) {
      return null;
    }
    found.push([number, kind === 0 ? varint() : message.subarray(at, at + length)]);
    at += length;
  }
  return found;
}

function outline(message, names, indent) {
  return message.flatMap(([number, value]) => {
    const name = names[number] ?? String(number);
    const line = `${indent}${name}: `;
    if (typeof value === 'bigint') {
      return [line + value];
    }
    if (name === 'managedFields') {
      return [`${line}${value.length} bytes`];
    }
    const inner = fields(value);
    if (TIMES.has(name)) {
      const time = new Date(Number(inner?.find(([field]) => field === 1)?.[1]) * 1000);
      return [line + (Number.isNaN(time.getTime()) ? '' : time.toISOString())];
    }
    if (MAPS.has(name) && inner) {
      return [`${indent}${name}.${asText(first(inner, 1))}: ${readable(first(inner, 2), indent)}`];
    }
    // A short string may also parse as a protobuf message. A real message differs in that it
    // contains unprintable bytes.
    const text = asText(value);
    if (text !== null && (!inner?.length || /^[\x20-\x7e]*$/.test(text))) {
      return [line + readable(value, indent)];
    }
    return inner?.length && indent.length < INDENT_MAX
      ? [line.trimEnd(), ...outline(inner, name === 'ownerReferences' ? OWNER : {}, indent + '  ')]
      : [`${line}${value.length} bytes`];
  });
}

/** Formats text with its continuation lines indented, and other bytes as their length. */
function readable(bytes, indent) {
  return asText(bytes)?.replaceAll('\n', `\n${indent}  `) ?? `${bytes.length} bytes`;
}
