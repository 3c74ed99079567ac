// Runs in Windows Node.js before the tested program. Wine would drop or replace variables such as HOME and
// PATH if they came from Linux.
for (const [name, value] of Object.entries(JSON.parse(process.env.KUBESETS_VARIABLES))) {
  // An assignment alone would keep the previous spelling of the name.
  delete process.env[name];
  if (value !== null) process.env[name] = value;
}
