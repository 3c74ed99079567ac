// Preloaded into the server and its child processes, so that they exit after their parent was killed.
const parent = process.ppid;
setInterval(() => {
  if (process.ppid !== parent) process.exit(1);
}, 1000).unref();
