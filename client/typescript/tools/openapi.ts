// Translates the operations that the client uses from the server's OpenAPI document into TypeScript.

interface Schema {
  $ref?: string;
  type?: string | string[];
  format?: string;
  description?: string;
  enum?: unknown[];
  oneOf?: Schema[];
  anyOf?: Schema[];
  items?: Schema;
  properties?: Record<string, Schema>;
  required?: string[];
  additionalProperties?: Schema | boolean;
}

type Content = Record<string, { schema: Schema }>;
type Parameter = { name: string; in: string; required?: boolean; schema: Schema };
type Operation = { operationId: string; parameters: Schema[]; requestBody?: { content: Content }; responses: Record<string, Schema> };

export interface OpenApi {
  paths: Record<string, Record<string, Operation>>;
  components: { schemas: Record<string, Schema>; parameters: Record<string, Parameter>; responses: Record<string, { content?: Content }> };
}

export const generatedFile = new URL('../src/generated.ts', import.meta.url);

const maxColumns = 160;
const operationIds = [
  'getKey', 'putKey', 'incrementKey', 'deleteKey', 'scan', 'watch', 'transact', 'takeLock', 'keepLockAlive', 'releaseLock',
  'getCollection', 'putCollection', 'getDocument', 'putDocument', 'patchDocument', 'deleteDocument', 'listDocuments', 'queryIndex',
  'getFileInfo', 'getFile', 'putFile', 'deleteFile', 'listFiles', 'beginUpload', 'putPart', 'commitUpload', 'abortUpload',
  'getQueue', 'listJobs', 'enqueueJob', 'cancelJobs', 'retryJobs', 'claimJobs', 'renewJob', 'completeJob', 'failJob', 'releaseJob',
  'listSchedules', 'putSchedule', 'deleteSchedule',
];

/** Returns the text of the generated file. */
export function generate(api: OpenApi): string {
  const schemaNames = new Set(['ProblemAnswer']);
  const all = Object.entries(api.paths).flatMap(([path, methods]) => Object.entries(methods).map(([method, operation]) => ({ path, method, operation })));
  const routes: string[] = [];
  const operations: string[] = [];
  for (const id of operationIds) {
    const { path, method, operation } = all.find(each => each.operation.operationId === id) ?? fail(`The server has no operation '${id}'.`);
    const parameters = operation.parameters.map(each => resolve(api.components.parameters, each));
    const takesKey = parameters.some(each => each.name === 'Idempotency-Key');
    routes.push(`  ${id}: { method: '${method.toUpperCase()}', path: '${path.slice('/v1'.length)}', takesKey: ${takesKey} },\n`);

    const query = parameters.filter(each => each.in === 'query').map(each => `      ${parameterName(each)}: ${typeOf(each.schema, schemaNames)};\n`);
    const success = Object.entries(operation.responses).find(([status]) => status.startsWith('2')) ?? fail(`The operation '${id}' cannot succeed.`);
    const body = contentType(operation.requestBody?.content, schemaNames);
    const answer = contentType(resolve(api.components.responses, success[1]).content, schemaNames);
    const queryType = query.length > 0 ? `{\n${query.join('')}    }` : 'undefined';
    operations.push(`  ${id}: {\n    query: ${queryType};\n    body: ${body};\n    answer: ${answer};\n  };\n`);
  }

  // The iteration also visits the names that each declaration adds.
  const declarations = schemaNames.values().map(name => declare(name, resolve(api.components.schemas, { $ref: name }), schemaNames)).toArray();
  return [
    '// `npm run generate` writes this file from the OpenAPI document of the server. Do not edit it.\n',
    "import type { Integer } from './json.ts';\n",
    `export const routes = {\n${routes.join('')}} as const;\n`,
    `export interface Operations {\n${operations.join('')}}\n`,
    ...declarations.toSorted(),
  ].join('\n');
}

function declare(name: string, schema: Schema, schemaNames: Set<string>): string {
  const members = Object.entries(schema.properties ?? fail(`The schema '${name}' has no members.`)).map(([member, value]) => {
    const declaration = `${member}${schema.required?.includes(member) ? '' : '?'}: ${typeOf(value, schemaNames)};`;
    return comment(value.description) + wrap(declaration, '  ', '    ');
  });
  return `export interface ${name} {\n${members.join('')}}\n`;
}

function typeOf(schema: Schema, schemaNames: Set<string>): string {
  if (schema.$ref) {
    schemaNames.add(nameOf(schema));
    return nameOf(schema);
  }

  const alternatives = (schema.oneOf ?? schema.anyOf)?.map(each => typeOf(each, schemaNames))
    ?? schema.enum?.map(each => JSON.stringify(each).replaceAll('"', "'"))
    ?? [schema.type ?? 'unknown'].flat().map(type => plainType(type, schema, schemaNames));
  return alternatives.toSorted((left, right) => Number(left === 'null') - Number(right === 'null')).join(' | ');
}

function plainType(type: string, schema: Schema, schemaNames: Set<string>): string {
  switch (type) {
    case 'integer':
      return schema.format?.endsWith('int64') ? 'Integer' : 'number';
    case 'string':
      return schema.format === 'binary' ? 'Uint8Array' : 'string';
    case 'array':
      return `Array<${typeOf(schema.items ?? {}, schemaNames)}>`;
    case 'object': {
      if (schema.properties) fail('An object with members needs a named schema.');
      const values = typeof schema.additionalProperties === 'object' ? typeOf(schema.additionalProperties, schemaNames) : 'unknown';
      return values === 'unknown' ? 'object' : `Record<string, ${values}>`;
    }
    default:
      return type;
  }
}

function contentType(content: Content | undefined, schemaNames: Set<string>): string {
  const [first] = Object.values(content ?? {});
  return first ? typeOf(first.schema, schemaNames) : 'undefined';
}

/** The document writes a family of parameters as `meta.NAME`. */
function parameterName({ name, required }: Parameter): string {
  if (name.endsWith('.NAME')) return `[name: \`${name.replace('NAME', '${string}')}\`]`;
  return (name.includes('-') ? `'${name}'` : name) + (required ? '' : '?');
}

function comment(text: string | undefined): string {
  if (!text) return '';
  const line = `  /** ${text} */`;
  return line.length <= maxColumns ? `${line}\n` : `  /**\n${wrap(text, '   * ', '   * ')}   */\n`;
}

function wrap(text: string, firstIndent: string, indent: string): string {
  const lines = text.matchAll(new RegExp(`(\\S.{0,${maxColumns - indent.length - 1}})(?:\\s|$)`, 'g'));
  return lines.map(([, line], index) => `${index === 0 ? firstIndent : indent}${line}\n`).toArray().join('');
}

function resolve<T>(components: Record<string, T>, reference: Schema): T {
  return components[nameOf(reference)] ?? fail(`The document has no component for ${JSON.stringify(reference)}.`);
}

function nameOf(reference: Schema): string {
  return reference.$ref?.split('/').at(-1) ?? '';
}

function fail(message: string): never {
  throw new Error(message);
}
