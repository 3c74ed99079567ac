// No form can contain its own opening characters, so a search takes linear time.
const forms = [
  // SOPS
  /ENC\[\w+,[^[\]]*\]/g,
  // Go templates, Jinja and GitHub Actions
  /\$?\{\{(?:(?!\{\{)[^])*?\}\}/g,
  /\{%[^{\n]*%\}/g,
  // Flux, envsubst, Terraform and Azure DevOps. A default can be another variable.
  /[$#%]\{(?:[^{}\n]|\{[^{}\n]*\})+\}#?/g,
  // envsubst without braces, but not `pa$$word` or the directives of a patch
  /(?<!\$)\$[A-Z][A-Z\d_]+\b/g,
  /(?<![\w$])\$(?!patch|retainKeys|setElementOrder|deleteFrom)[A-Za-z_]\w*/g,
  // Kustomize, BOSH and Concourse
  /\$\([^()\n]+\)/g,
  /\(\([^()\n]+\)\)/g,
  // ERB and argocd-vault-plugin, but not what Go prints for a missing value, or a note for people such as
  // `<your password>`
  /<%[^<\n]*%>/g,
  /<(?!nil>|\w+ \w)[A-Za-z+][^<>\n]*>/g,
  // sed and build tools, but not the paths `/__heartbeat__` and `/caf%C3%A9`
  /\b__[A-Z]\w*__\b/g,
  /(?<![\w/])__[a-z]\w*__\b/g,
  /%%?(?![\dA-Fa-f]{2}%)[A-Za-z][\w.-]+%%?/g,
  /@@?[A-Za-z][\w.-]+@@?/g,
  // ytt
  /#@ .*/g,
  // ko and vals
  /\b(?:ko|ref\+\w+):\/\/[^\s"',\]}]+/g,
];

/** Each form has one of these, and most texts have none. */
const OPENING = /[[{$(<%@]|__|:\/\//;

/** Returns whether a text has a part that another tool may replace, such as `${NAME}`. */
export function hasPlaceholder(text: string): boolean {
  return OPENING.test(text) && forms.some((form) => text.search(form) >= 0);
}

export function replacePlaceholders(text: string, replacement: string): string {
  return forms.reduce((rest, form) => rest.replace(form, replacement), text);
}
