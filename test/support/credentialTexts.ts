/** Texts in which programs print a credential. `§` stands for the credential. */
export const credentialFormats: readonly string[] = String.raw`
dial postgres://app:§@db:5432/shop?sslmode=disable failed
redis://:§@cache:6379/0
mongodb+srv://app:§@cluster.example.com/shop
mongodb://app:§@db-0.db:27017,db-1.db:27017/?replicaSet=rs0
amqp://app@tenant:§@rabbit/
parse "postgres://app:§@db/shop": invalid port
proxyconnect socks5://me:§@proxy:1080
jdbc:postgresql://db/shop?user=app&password=§&ssl=true
jdbc:sqlserver://db;user=sa;password=§;encrypt=true
Server=db;User Id=sa;Password=§;Initial Catalog=shop
DRIVER=x;UID=sa;PWD=§;DATABASE=shop
AccountName=shop;AccountKey=§;EndpointSuffix=core.windows.net
https://shop.blob.core.windows.net/a?sv=2024&sig=§
https://s3.example.com/a?X-Amz-Signature=§&X-Amz-Date=1
GET /v1/items?api_key=§&page=2
app:§@tcp(db)
can't open app:§@tcp(db:3306)/shop?parseTime=true
dsn=app:§@unix(/run/mysql.sock)/shop
app:§@/shop
app:§@db:5432/shop
host=db user=app password=§ dbname=shop
host=db password='§' dbname=shop
connecting with password = § to db
password: §
password:§
  password: "§"
Password: '§'
login failed (user: app, password: §)
invalid password: § for user app
db.password = §
spring.datasource.password=§
rootPassword: §
token: §
invalid token: § was rejected
client_secret: §
api-key: §
{"user":"app","password":"§","host":"db"}
{"password" : "§"}
{"apiKey": "§"}
{"msg":"bad config {\"password\":\"§\",\"host\":\"db\"}"}
{"msg":"{\"config\":\"{\\\"password\\\":\\\"§\\\"}\"}"}
{"dsn":"host=db password=§","level":"error"}
{"auths":{"registry":{"auth":"§"}}}
{'user': 'app', 'password': '§'}
{'user': 'app', 'password': b'§'}
{:password=>"§"}
[password] => §
config {User:app Password:§ Host:db}
map[password:§ user:app]
<password>§</password>
<property name="password" value="§"/>
{"name":"DSN","value":"§"}
Env:[]EnvVar{EnvVar{Name:DB,Value:§,ValueFrom:nil,},}
DB_PASSWORD=§
+ export PGPASSWORD=§
MYSQL_PWD=§ mysql -h db
declare -x DB_PASS="§"
DB_PASSWORD_ADMIN=§
REDISCLI_AUTH=§
AWS_SECRET_ACCESS_KEY=§
aws_secret_access_key = §
SECRET_KEY_BASE=§
MONGODB_REPLICA_SET_KEY=§
RABBITMQ_ERLANG_COOKIE=§
//registry.example.com/:_authToken=§
java -Djavax.net.ssl.keyStorePassword=§ -jar app.jar
app --password § --host db
app --password=§
app --db-password '§'
app -password §
app --token §
app --api-key §
["app","--password","§"]
['app', '--password', '§']
mysql -h db -uroot -p§ shop
mysqladmin ping -p'§'
command ["mysqladmin","ping","-p§"] timed out
mariadb-admin -p§ status
redis-cli -h cache -a § ping
["redis-cli","-a","§","ping"]
mongosh -u root -p § --eval 1
client -u root -p § ping
sshpass -p § ssh db
docker login -u me -p § registry.example.com
sqlcmd -S db -U sa -P §
ldapsearch -D cn=admin -w §
rabbitmqctl add_user app §
sqlplus -s system/§@//db:1521/XE
mc alias set local http://minio:9000 admin §
curl -u elastic:§ https://es:9200
curl -fsu "elastic:§" https://es:9200
etcdctl --user=root:§ endpoint health
Authorization: Bearer §
Authorization: Basic §
authorization: §
curl -H 'Authorization: token §' https://example.com
{"Authorization":["§"]}
X-Api-Key: §
X-Vault-Token: §
Cookie: §
PlainLoginModule required username="app" password="§";
CREATE USER app IDENTIFIED BY '§';
ALTER USER app IDENTIFIED WITH mysql_native_password BY '§'
STATEMENT: ALTER ROLE app WITH ENCRYPTED PASSWORD '§';
requirepass §
>>> 'masterauth "§"'
redis-server --requirepass §
AUTH §
main_service.cc:1604] AUTH § failed with reason: -WRONGPASS
machine db login app password §
login with password "§" failed
the password is §
`
  .trim()
  .split('\n');

/** Messages that mention credentials, but contain none. */
export const ordinaryMessages: readonly string[] = String.raw`
FATAL: password authentication failed for user "app"
Access denied for user 'root'@'10.0.0.7' (using password: YES)
Access denied for user 'root'@'localhost' (using password: NO)
secret "db" not found
secret db-2 not found
couldn't find key password in Secret shop/db
couldn't find key DB_PASSWORD in Secret shop/db-password
MountVolume.SetUp failed for volume "db-password" : secret "db-password" not found
MountVolume.SetUp failed for volume "token" : failed to sync secret cache: timed out waiting for the condition
MountVolume.SetUp failed for volume "secret" : references non-existent secret key: password
failed to fetch token: serviceaccounts "db" not found
failed to authorize: failed to fetch anonymous token: unexpected status: 401 Unauthorized
failed to fetch oauth token: Post "https://auth.example.com:443/token": dial tcp: i/o timeout
pull access denied, authorization failed: no basic auth credentials
Failed to pull image "registry.example.com:5000/team/token:1.2@sha256:0123456789abcdef": not found
Back-off pulling image "db:17@sha256:0123456789abcdef"
Back-off pulling image "vault-token:1.2"
Get "https://registry.example.com:5000/v2/db@latest": EOF
Get "http://[::1]:8080/health": dial tcp [::1]:8080: connect: connection refused
open /run/secrets/db-password: no such file or directory
failed to read password: open /etc/db/pass: permission denied
invalid password: must have at least 8 characters
Database is uninitialized and superuser password is not specified.
You must specify POSTGRES_PASSWORD to a non-empty value for the superuser.
You need to specify one of MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD and MYSQL_RANDOM_ROOT_PASSWORD
DB_PASSWORD is required
KeyError: 'DB_PASSWORD'
start.sh: line 3: DB_PASSWORD: unbound variable
start.sh: line 3: DB_PASSWORD: parameter not set
ALLOW_EMPTY_PASSWORD=yes
POSTGRES_PASSWORD_FILE=/run/secrets/db
password_encryption = scram-sha-256
PWD=/home/app
{"password":"","secret":{"secretName":"db"},"token":null}
flag --password is required
app --password-file /etc/db/pass --password --verbose
mysql: [Warning] Using a password on the command line interface can be insecure.
mysql -h db -P 3306 -p
Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.
NOAUTH Authentication required.
WRONGPASS invalid username-password pair or user is disabled.
ERR AUTH <password> called without any password configured for the default user.
fe_sendauth: no password supplied
Basic authentication failed: bearer token expired
WWW-Authenticate: Bearer realm="https://auth.example.com/token"
SyntaxError: Unexpected token '<' in JSON at position 0
User "oidc:ada@example.com" cannot list resource "secrets" in API group ""
0/3 nodes are available: 3 node(s) had untolerated taint {key=value: NoSchedule}.
auth: OOMKilled, exit code 137
dial tcp auth:8080: connection refused
mkdir -p /data/db && docker run -u 1000:1000 -p 80:80 app
sk-production-database-0 is not ready
failed to load credentials: NoCredentialProviders: no valid providers in chain
error creating token: ExpiredTokenException: The security token included in the request is expired
failed to refresh token: oauth2: cannot fetch token: 400 Bad Request
failed to verify token: x509: certificate signed by unknown authority
failed to decrypt password: cipher: message authentication failed
failed to get password: timeout waiting for vault
Unable to validate password: Password validation failed because it is too short.
0/2 nodes are available: 2 node(s) had untolerated taint {secret: gpu}. preemption: not helpful
unmounted volumes=[db-password data-0 kube-api-access-x2k4f]: timed out waiting for the condition
containers with unready status: [vault-token sidecar-2]
denied the request: validate-automountServiceAccountToken: 'validation error: Auto-mounting is not allowed.'
use --token instead of --api-key when possible
references non-existent secret key: S3_SECRET_ACCESS_KEY_2
`
  .trim()
  .split('\n');
