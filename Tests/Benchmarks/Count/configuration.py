"""The configuration of the counted nodes."""

from mock_apns import APNS_PORT

PHONE_PORT = APNS_PORT + 9
PHONE_SECRET = "0123456789abcdef" * 4
CONFIG = f"""config_version = 1
[app.a]
bundle_id = "com.example.a"
environment = "simulator"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "provider.p8"
phone_keys = ["HS256=phone.secret"]
[environment.simulator]
send_host = "127.0.0.1"
send_port = {APNS_PORT}
manage_host = "127.0.0.1"
manage_port = {APNS_PORT}
ca_file = "server.pem"
[producer.p]
apps = ["a"]
prefixes = [""]
devices = [""]
starts = [""]
topics = [""]
[producer.z]
apps = ["a"]
prefixes = [""]
[admin.ops]
[delivery]
key_interval_ms = 10
connect_timeout_ms = 60000
"""
PATIENT = """[coordinator]
election_ms = 4000
heartbeat_ms = 1000
lease_ms = 15000
lease_heartbeat_ms = 1000
moves_max = 4097
[membership]
probe_ms = 5000
ack_timeout_ms = 4000
"""


def configuration(size):
    text = CONFIG + PATIENT * (size > 1)
    for n in range(1, size + 1):
        text += f'[node.n{n}]\ndata_dir = "data/n{n}"\n'
        if n == 1:
            text += f'phones = "tcp://127.0.0.1:{PHONE_PORT}"\n'
        for offset, listener in enumerate(("producers", "control", "data", "http")):
            text += f'{listener} = "tcp://127.0.0.1:{APNS_PORT + 10 * n + offset}"\n'
    return text
