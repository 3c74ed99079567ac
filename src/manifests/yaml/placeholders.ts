// No form can contain its own opening characters, so a search takes linear time.
const forms = [
  // SOPS
  /ENC\[\w+,[^[\]]*\]/,
  // Go templates, Jinja and GitHub Actions
  /\$?\{\{(?:(?!\{\{)[^])*?\}\}/,
  /\{%[^{\n]*%\}/,
  // Flux, envsubst, Terraform and Azure DevOps. A default can be another variable.
  /[$#%]\{(?:[^{}\n]|\{[^{}\n]*\})+\}#?/,
  // envsubst without braces, but not `pa$$word` or the directives of a patch
  /(?<!\$)\$[A-Z][A-Z\d_]+\b/,
  /(?<![\w$])\$(?!patch|retainKeys|setElementOrder|deleteFrom)[A-Za-z_]\w*/,
  // Kustomize, BOSH and Concourse
  /\$\([^()\n]+\)/,
  /\(\([^()\n]+\)\)/,
  // ERB and argocd-vault-plugin, but not what Go prints for a missing value
  /<%[^<\n]*%>/,
  /<(?!nil>|no value>)[A-Za-z+][^<>\n]*>/,
  // sed and build tools
  /\b__\w+__\b/,
  /%%?[A-Za-z][\w.-]+%%?/,
  /@@?[A-Za-z][\w.-]+@@?/,
  // ko and vals
  /\b(?:ko|ref\+\w+):\/\/[^\s"',\]}]+/,
];

const placeholder = new RegExp(forms.map(({ source }) => source).join('|'), 'g');

/** Returns whether a text has something that another tool may replace before the manifest is applied, such as `${NAME}`. */
export function hasPlaceholder(text: string): boolean {
  return text.search(placeholder) >= 0;
}

export function replacePlaceholders(text: string, replacement: string): string {
  return text.replace(placeholder, replacement);
}

/** Returns whether a text has nothing but placeholders. */
export function isPlaceholder(text: string): boolean {
  return hasPlaceholder(text) && replacePlaceholders(text, '').trim() === '';
}
