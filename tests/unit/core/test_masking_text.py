"""Secrets are removed from stored text, and everything else is preserved exactly."""

import json
import random
import string
import tomllib

import pytest
import yaml

from nasclustergui.core.command import Secret
from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_secrets

TEMPLATES = {  # %s stands for the secret.
    "haproxy user": "userlist admins\n    user admin insecure-password %s\n    user op password $5$x$y\n",
    "haproxy hash": "userlist admins\n    user admin password %s groups all\n",
    "haproxy statistics": "    stats auth admin:%s\n    stats refresh 5s\n",
    "haproxy header": '    http-check send hdr Authorization "Basic %s"\n',
    "haproxy condition": "    acl known req.hdr(X-Api-Key) -m str %s\n",
    "keepalived": "    authentication {\n        auth_type PASS\n        auth_pass %s\n    }\n",
    "keepalived in a line": "authentication { auth_type PASS auth_pass %s }\n",
    "environment": "DB_HOST=db\nDB_PASSWORD=%s\nDB_PORT=5432\n",
    "containers": '["DB_HOST=db","DB_PASSWORD=%s","DB_PORT=5432"]',
    "configuration": "[mail]\nuser = nas\npassword = %s\nport = 25\n",
    "mount options": "mount -o username=nas,password=%s,ro /mnt\n",
    "arguments": "backup --user nas --password %s --to /srv\n",
    "arguments with =": "backup --user=nas --api-token=%s --to=/srv\n",
    "JSON": '{"user": "nas", "password": "%s", "port": 25}',
    "JSON in JSON": r'{"value": "{\"user\": \"nas\", \"password\": \"%s\", \"port\": 25}"}',
    "JSON pair": '[{"name": "DB_PASSWORD", "value": "%s"}, {"name": "port", "value": "25"}, {"user": "nas"}]',
    "JSON list": '{"tokens": ["%s", "abc"], "port": 25}',
    "YAML": "user: nas\npassword: %s\nport: 25\n",
    "YAML in quotes": "user: nas\npassword: '%s'\nport: 25\n",
    "YAML block": "mail:\n  secret: |\n    %s\n    second line\n  port: 25\n",
    "TOML": 'user = "nas"\nclient_secret = "%s"\nport = 25\n',
    "XML": "<user>nas</user><password>%s</password><port>25</port>",
    "URL": "postgres://nas:%s@db.office/nas?port=25",
    "query": "GET /api?user=nas&token=%s&port=25 HTTP/1.1",
    "log": "Dec 22 10:00:00 nas1 app[7]: login user=nas password=%s port=25",
    "log in quotes": "Dec 22 10:00:00 nas1 app[7]: wrong password '%s' for nas",
    "client volfile": "  9:     option password %s\n 10:     option ping-timeout 25\n",
    "brick volfile": "145:     option auth.login.admin.password %s\n",
    "netrc": "machine nas1 login nas password %s\n",
    "bearer": "Authorization: Bearer %s\n",
}
_KEY = "\n".join("".join(random.Random(n).choices(string.ascii_letters + string.digits + "+/", k=64)) for n in range(9))
TOKENS = (
    "SWMTKN-1-3pu6hszjas19xyp7ghgosyx9k8atbfcr8p2is99znpy26u2lkl-7p73s1dx5in4tatdymyhg9hu2",
    "$6$saltsalt$qFmFH.bQmmtXzyBY0s9v7Oicd2z4XSIecDzlB5KiA2/jctKu9YterLp8wwnSq.qc.eoxqOmSuNp2xS0ktL3nh/",
    "AQBkZXN0AAAAABAAdGVzdC10ZXN0LXRlc3QtMQ==",
    "AgBkZXN0AAAAACAAdGVzdC10ZXN0LXRlc3QtdGVzdC10ZXN0LXRlc3QtMTI=",
    f"K10{'5a' * 32}::server:0123456789abcdef",
    "$apr1$x9x9x9x9$nZt3mHn8kJ0TeDDbqqLT11",
    "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJuYXMifQ.dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk",
)
HARMLESS = (
    "password_min_length = 12\nsmb/password_policy: strict\ntoken_ttl=300\nsecretfile=/etc/ceph/admin.secret\n",
    "Popen(argv, pass_fds=[3])\ngpg --passphrase-fd=3\n",
    '{"password_min_length": 12, "token_type": "jwt", "password_required": true, "password": null, "pass": false}',
    "encrypt passwords = yes\nunix password sync = no\nPasswordAuthentication no\nbypass: 3\ncompass=north\n",
    "auth.allow: 10.0.0.*\nauth.ssl-allow: *\nserver.allow-insecure: on\nclient.ssl off\nnetwork.ping-timeout: 42\n",
    "Dec 22 10:00:00 nas1 sshd[7]: Failed password for root from 10.0.0.9 port 22 ssh2\n",
    "Accepted publickey for root from 10.0.0.9: ED25519 SHA256:K3hVn0tH9uQ1\npassword changed for nas\n",
    "/bricks/d1/secrets/plan.odt\n/etc/ssl/private/nas.key\nhttp://10.0.0.1:8080/a@b\nssh://nas1:22\n",
    "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIUE\n-----END CERTIFICATE-----\n",
    "frontend web\n    bind *:80\n    default_backend nas\nbackend nas\n    server nas1 10.0.0.1:8080 check\n",
    'password: ""\nDB_PASSWORD=\n{"token": ""}\n',
    "tokens_per_second: 5\nauth_type PASS\nkey: value\nkeys = 3\nkeyfile=/root/id\n",
)


def secrets(letters: str, count: int = 60) -> list[str]:
    """Return reproducible random secrets."""
    rng = random.Random(4711)
    return ["Q" + "".join(rng.choices(letters, k=rng.randint(5, 40))) + "7" for _ in range(count)]


@pytest.mark.parametrize("place", TEMPLATES)
def test_secret_is_masked_and_rest_is_kept(place: str) -> None:
    before, after = TEMPLATES[place].split("%s")
    for secret in secrets(string.ascii_letters + string.digits + "+/=_.!?*^~%-"):
        masked = mask_secrets(before + secret + after)
        assert secret not in masked
        assert masked.replace(SECRET_MASK, "").strip("\"'") != "", "something is left"
        for word in ("nas", "25", "5432", "/srv", "refresh 5s", "auth_type PASS"):
            assert masked.count(word) >= (before + after).count(word), masked


@pytest.mark.parametrize("place", ["configuration", "YAML", "JSON", "TOML", "YAML in quotes", "containers"])
def test_secrets_with_spaces_and_punctuation(place: str) -> None:
    before, after = TEMPLATES[place].split("%s")
    for secret in secrets(string.ascii_letters + " ,;&#:@()[]{}<>|"):
        masked = mask_secrets(before + secret + after)
        assert not any(len(word) > 3 and word in masked for word in secret.split()), (secret, masked)


@pytest.mark.parametrize("secret", TOKENS)
def test_known_token_formats_are_masked_without_name(secret: str) -> None:
    assert mask_secrets(f"join with {secret} now") == f"join with {SECRET_MASK} now"


@pytest.mark.parametrize("kind", ["", "RSA ", "EC ", "OPENSSH ", "ENCRYPTED "])
@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\\n"])
def test_private_keys(kind: str, line_end: str) -> None:
    text = f"-----BEGIN {kind}PRIVATE KEY-----\n{_KEY}\n-----END {kind}PRIVATE KEY-----\nport = 25\n"
    for piece in (text, text[: len(text) // 2], text[len(text) // 2 :]):  # Also the first or the last half of a file.
        masked = mask_secrets(piece.replace("\n", line_end))
        assert not any(line in masked for line in _KEY.splitlines())
    assert "port = 25" in mask_secrets(text)


@pytest.mark.parametrize("text", HARMLESS)
def test_harmless_text_is_unchanged(text: str) -> None:
    assert mask_secrets(text) == text


def test_masked_data_can_still_be_parsed() -> None:
    data = {"user": "nas", "password": 'a "b" \\ c', "pin_token": 1234, "tokens": ["a", {"x": "b"}], "port": 25}
    hidden = {"password": SECRET_MASK, "pin_token": SECRET_MASK, "tokens": SECRET_MASK}
    assert json.loads(mask_secrets(json.dumps(data))) == data | hidden
    assert json.loads(mask_secrets(json.dumps(data, indent=2))) == data | hidden
    for place in ("YAML", "YAML block", "YAML in quotes"):
        assert "port" in str(yaml.safe_load(mask_secrets(TEMPLATES[place])))
    assert tomllib.loads(mask_secrets(TEMPLATES["TOML"]))["port"] == 25


def test_live_secret_is_masked_anywhere() -> None:
    held = Secret("correct horse")
    assert mask_secrets("the correct horse ran") == f"the {SECRET_MASK} ran"
    del held


def test_secret_names() -> None:
    secret = (
        "/cluster/config/smtp/password",
        "DB_PASS",
        "clientSecret",
        "api-key",
        "secrets/db",
        "wireguard/privateKey",
    )
    plain = ("password_min_length", "/cluster/config/smb/password_policy", "workgroup", "keys", "bypass", "token_ttl")
    assert [name for name in secret if not is_secret_name(name)] == []
    assert [name for name in plain if is_secret_name(name)] == []


@pytest.mark.parametrize(
    "template",
    [
        "8: option username {0}",
        "9: option auth.login.{0}.password {0}",
        "10: option auth.login./bricks/d1/data.allow {0}",
        "0-auth/login: allowed user names: {0}",
        "username={0}\npassword={0}\n",
    ],
)
def test_internal_login_of_a_volume_is_masked(template: str) -> None:
    assert mask_secrets(template.format("0b1c2d3e-1111-4222-8333-444455556666")) == template.format(SECRET_MASK)


@pytest.mark.parametrize("template", ['encrypt = "%s"', '{"encrypt": "%s"}', "consul agent -encrypt=%s -server"])
def test_gossip_key_is_masked(template: str) -> None:
    assert mask_secrets(template % "dGVzdC10ZXN0LXRlc3QtMQ==") == template % SECRET_MASK
