#!/bin/sh
# Starts mongod with the arguments. Like the entrypoint of the official image, first creates the root user and runs the init scripts if there is no data yet. Other
# members of a replica set and clients can't connect until then.
set -eu
server=mongod account=mongodb folders='/data/db /data/configdb'
. /usr/local/start.sh

# Prints a variable, or the contents of the file that its _FILE form names.
secret() {
  eval "value=\${$1:-} file=\${$1_FILE:-}"
  if [ -n "$file" ]; then cat "$file"; else printf %s "$value"; fi
}

USERNAME=$(secret MONGO_INITDB_ROOT_USERNAME)
PASSWORD=$(secret MONGO_INITDB_ROOT_PASSWORD)
export USERNAME PASSWORD

shift
case " $*" in
  *' --bind_ip'*) ;;
  *) set -- --bind_ip_all "$@" ;;
esac

if [ -n "$USERNAME$PASSWORD" ]; then
  if [ -z "$USERNAME" ] || [ -z "$PASSWORD" ]; then
    echo 'error: MONGO_INITDB_ROOT_USERNAME and MONGO_INITDB_ROOT_PASSWORD must both be set' >&2
    exit 1
  fi
  if [ ! -e /data/db/WiredTiger ]; then
    # Users can't be created in a replica set before it is initiated, so this server isn't a member.
    mongod --bind_ip 127.0.0.1 &
    until nc 127.0.0.1 27017 < /dev/null 2> /dev/null; do
      kill -0 $! # fails if the server has ended
      sleep 0.1
    done
    mongosh --quiet admin --eval '
      db.createUser({ user: process.env.USERNAME, pwd: process.env.PASSWORD, roles: ["root"] })'
    for script in /docker-entrypoint-initdb.d/*.js; do
      if [ -e "$script" ]; then mongosh --quiet "${MONGO_INITDB_DATABASE:-test}" "$script"; fi
    done
    kill $!
    wait $!
  fi
  set -- --auth "$@"
fi

unset USERNAME PASSWORD
exec mongod "$@"
