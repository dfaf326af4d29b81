import type { Span } from '../../grammar/source/diagnostic.ts';
import { companionFindings } from './findings.ts';
import {
  anyText,
  chooseValidatorByYamlType,
  createDictionaryValidator,
  createStringValidator,
  createValidatorForMappingWithFixedKeys,
  defineNamedJsonSchema,
  defineOptionalYamlKey,
  type Located,
  mapValidatorResult,
  parameterName,
  path,
  type Validator,
} from './shape.ts';

export interface Parameter {
  readonly name: string;
  readonly value: string | SecretReference;
  readonly at: Span;
}

/**
 * The file or environment variable from which a generated script reads a secret at run time. No output contains the
 * secret itself.
 */
export type SecretReference =
  | { readonly kind: 'file'; readonly path: string }
  | { readonly kind: 'environment'; readonly variable: string };

/**
 * Matches the names of agent parameters that hold a secret, such as password, passwd, secret_key and community, and
 * misspellings such as `passwrod`. Parameters that name a file or program (password_script, identity_file) do not
 * match.
 */
export const secretName =
  /^(?!.*(?:script|file|path)$).*(?:[Pp]ass(?:w|phrase|$|_)|[Pp]wd|[Ss]ecret|(?:^|_)[Tt]oken$|[Aa]pi_?[Kk]ey|private_key|^community$)/;

const secretReference: Validator<SecretReference> = defineNamedJsonSchema(
  'secretReference',
  'A reference to a secret',
  mapValidatorResult(
    createValidatorForMappingWithFixedKeys(
      {
        file: defineOptionalYamlKey(
          path,
          'A file on the node where you run the script. Its first line is the secret.',
        ),
        environment: defineOptionalYamlKey(
          createStringValidator({ takes: 'the name of a variable', pattern: /^[A-Za-z_][A-Za-z0-9_]*$/ }),
          'An environment variable that contains the secret when you run the script.',
        ),
      },
      { oneOf: [['file', 'environment']] },
    ),
    ({ file, environment }): SecretReference | undefined => {
      if (file !== undefined) return { kind: 'file', path: file };
      return environment === undefined ? undefined : { kind: 'environment', variable: environment };
    },
  ),
);

type Value = string | SecretReference;

/**
 * The schema of an agent parameter that holds a secret. The value must name a file or an environment variable. A
 * literal secret is rejected without being printed.
 */
const secretParameterValidator: Validator<Value> = {
  ...secretReference,
  validateAndConvert(value, context) {
    if (value.kind === 'mapping') return secretReference.validateAndConvert(value, context);
    return context.report(companionFindings.secretWritten, {
      summary: `${context.path} is a secret, which must not be in this file`,
      at: value.at,
      help: 'specify where the script reads the secret: { file: /root/NAME } or { environment: NAME }',
    });
  },
};

function toAgentParameter({ value: name, at }: Located<string>, value: Value): Parameter {
  return { name, value, at };
}

const textOrReference = chooseValidatorByYamlType<Value>({ scalar: anyText, mapping: secretReference });
const secrets = { pattern: secretName, shape: secretParameterValidator };

/**
 * The validator for the `parameters` of a resource agent or fence agent in kp2pcm.yaml. For a secret such as a
 * password, the user must name a file or an environment variable that contains it.
 */
export const parameters = createDictionaryValidator(
  parameterName,
  textOrReference,
  toAgentParameter,
  secrets,
);

/** The schema of a resource's meta attributes, which never hold secrets. */
export const metaAttributes = createDictionaryValidator(parameterName, anyText, toAgentParameter);
