# Tries the password of hacluster from the standard input with the request that `pcs host auth` sends, because that
# command would change files on the node. Like pcs, it accepts the self-signed certificate of pcsd. The status is 0 if
# the device accepts the password, and 3 if it refuses it. Any other status means that the test was not possible.
try_device_password() { # HOST
  # Until pcs is installed, RHEL 8 has Python only as platform-python.
  "$(command -v python3 || echo /usr/libexec/platform-python)" -c '
import http.client, ssl, sys, urllib.parse
form = urllib.parse.urlencode({"username": "hacluster", "password": sys.stdin.buffer.readline().rstrip(b"\n")})
pcsd = http.client.HTTPSConnection(sys.argv[1], 2224, timeout=30, context=ssl._create_unverified_context())
pcsd.request("POST", "/remote/auth", form, {"Content-Type": "application/x-www-form-urlencoded"})
answer = pcsd.getresponse()
sys.exit(1 if answer.status >= 500 else 0 if answer.status == 200 and answer.read().strip() else 3)' "$1" 2>/dev/null
}
