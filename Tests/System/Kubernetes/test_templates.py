"""Checks of the Helm chart that need no cluster."""

import base64
import functools
import json
import tempfile
import tomllib
import unittest
from pathlib import Path
from typing import Any

import yaml
from release import CARILLON, CHART, run

RIDE = {"bundleId": "com.example.ride", "teamId": "ABCDE12345", "keyId": "ABC123DEFG", "existingSecret": "apns"}
EVERYTHING = {
    "replicaCount": 5,
    "apps": {"ride": RIDE, "trial": {"bundleId": "com.example.trial", "environment": "simulator"}},
    "config": {"limits": {"device_tokens": 20_000_000}, "producer": {"server": {"prefixes": ['a"\\\n<é']}}},
    "extraConfig": '[log]\nlevel = "debug"',
    "proxy": {"url": "http://proxy.example:3128", "existingSecret": "proxy"},
    "trustedProxies": ["10.0.0.0/8"],
    "ingress": {"enabled": True, "host": "push.example", "tlsSecret": "tls"},
    "networkPolicy": {"enabled": True},
    "serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}},
    "prometheusRule": {"enabled": True},
    "dashboard": {"enabled": True},
    "backup": {"enabled": True},
    "tls": {"existingSecret": "api-tls"},
}


def render_anew(values: str, *options: str) -> dict[str, Any]:
    text = run("helm", "template", "carillon", CHART, "--namespace", "push", *options, "-f", "-", stdin=values)
    items = yaml.load_all(text, yaml.CSafeLoader)
    return {f"{item['kind']}/{item['metadata']['name']}": item for item in items if item}


render_once = functools.cache(render_anew)


def render(**values: Any) -> dict[str, Any]:
    return render_once(json.dumps(values))


def settings(**values: Any) -> dict[str, Any]:
    return tomllib.loads(render(**values)["ConfigMap/carillon-config"]["data"]["cluster.toml"])


class TemplateTests(unittest.TestCase):
    maxDiff = None

    def test_lint(self) -> None:
        for values in ({}, EVERYTHING):
            self.assertIn(
                "0 chart(s) failed", run("helm", "lint", "--strict", CHART, "-f", "-", stdin=json.dumps(values))
            )

    def test_alert_rules_match_the_tested_ones(self) -> None:
        objects = render(**EVERYTHING)
        job = objects["ServiceMonitor/carillon"]["spec"]["endpoints"][0]["relabelings"][0]["replacement"]
        rules = (CHART / "../../monitoring/alerts.yaml").read_text().replace('job="carillon"', f'job="{job}"')
        advice = "copy Deploy/monitoring/alerts.yaml to Deploy/helm/carillon/files"
        self.assertEqual(objects["PrometheusRule/carillon"]["spec"], yaml.safe_load(rules), advice)

    def test_the_backup_alert_follows_the_values(self) -> None:
        def rules(**backup: Any) -> str:
            return json.dumps(render(prometheusRule={"enabled": True}, backup=backup)["PrometheusRule/carillon"])

        self.assertNotIn("CarillonBackupOld", rules())
        self.assertIn("[7200s])) > 7200", rules(enabled=True, alertAfterSeconds=7200))

    def test_the_panel_of_health_conditions_has_the_tested_query(self) -> None:
        panels = json.loads((CHART / "files/dashboard.json").read_text())["panels"]
        (query,) = (panel["targets"][0]["expr"] for panel in panels if panel["title"] == "Health conditions")
        tests = yaml.safe_load((CHART / "../../monitoring/alerts-test.yaml").read_text())["tests"]
        self.assertIn(query, [check["expr"] for test in tests for check in test.get("promql_expr_test", [])])

    def test_the_dashboard_matches_the_tested_one(self) -> None:
        shipped = render(**EVERYTHING)["ConfigMap/carillon-dashboard"]
        advice = "copy Deploy/monitoring/dashboard.json to Deploy/helm/carillon/files"
        self.assertEqual(
            shipped["data"]["carillon.json"], (CHART / "../../monitoring/dashboard.json").read_text(), advice
        )
        self.assertEqual(shipped["metadata"]["labels"]["grafana_dashboard"], "1")

    def test_the_longest_name_leaves_room_for_jobs(self) -> None:
        objects = render(**EVERYTHING, fullnameOverride="x" * 52, maintenance=True).values()
        for kind, most in (("Job", 63), ("CronJob", 52)):
            self.assertEqual(max(len(item["metadata"]["name"]) for item in objects if item["kind"] == kind), most)

    def test_only_the_rollout_job_has_permissions(self) -> None:
        objects = render(**EVERYTHING)
        names = [name for rule in objects["Role/carillon-rollout"]["rules"] for name in rule["resourceNames"]]
        self.assertEqual(names, ["carillon", *(f"carillon-{ordinal}" for ordinal in range(5))])
        self.assertEqual(json.dumps(objects).count('"automountServiceAccountToken": true'), 1)
        self.assertEqual([name for name in render(hooks={"rollout": False}) if "rollout" in name], [])

    def test_defaults_include_the_settings_of_init(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            file = Path(directory, "cluster.toml")
            run(CARILLON, "init", "--config", file)
            expected = tomllib.loads(file.read_text())
        del expected["node"], expected["cluster"]["voters"], expected["simulator"]["starts_with_node"]
        del expected["app"]["cricket"]["key_file"], expected["app"]["cricket"]["fcm_key_file"]
        del expected["producer"]["server"]["apps"]

        def subset(actual: Any, shape: Any) -> Any:
            if not isinstance(shape, dict):
                return actual
            return {key: subset(actual[key], shape[key]) for key in shape if key in actual}

        self.assertEqual(subset(settings(), expected), expected)

    def test_no_default_is_pinned(self) -> None:
        written = settings(apps={"ride": RIDE})
        self.assertEqual(set(written["app"]["ride"]), {"bundle_id", "environment", "team_id", "key_id", "key_file"})
        self.assertEqual((set(written["cluster"]), set(written["network"])), ({"voters", "seeds"}, {"no_proxy"}))
        self.assertNotIn("budget", written)

    def test_a_second_key_is_mounted(self) -> None:
        apps = {"ride": RIDE | {"otherEnvironmentKeyId": "DEF456GHIJ"}}
        file = Path(settings(apps=apps)["app"]["ride"]["other_environment_key_file"])
        item = {"key": "AuthKey_DEF456GHIJ.p8", "path": file.name}
        self.assertIn(json.dumps(item), json.dumps(render(apps=apps)["StatefulSet/carillon"]))

    def test_a_service_account_is_mounted(self) -> None:
        self.assertNotIn("fcm", json.dumps(settings(**EVERYTHING)))
        apps = {"ride": RIDE | {"fcm": {"existingSecret": "firebase", "secretKey": "key", "perMinute": 6_000_000}}}
        actual = settings(apps=apps)["app"]["ride"]
        self.assertEqual(repr(actual["fcm_per_minute"]), "6000000")
        secret = {"items": [{"key": "key", "path": Path(actual["fcm_key_file"]).name}], "name": "firebase"}
        for name in ("StatefulSet/carillon", "Job/carillon-check"):
            self.assertIn(json.dumps(secret).rstrip("}"), json.dumps(render(apps=apps)[name]))

    def test_the_simulator_gets_a_service_account_when_needed(self) -> None:
        self.assertNotIn("service-account.json", json.dumps(render()))
        apps = {"cricket": {"bundleId": "com.example.cricket", "environment": "simulator", "fcm": {}}}
        objects, file = render(apps=apps), Path(settings(apps=apps)["app"]["cricket"]["fcm_key_file"])
        secret = {"items": [{"key": "service-account.json", "path": file.name}], "name": "carillon-simulator"}
        self.assertIn(json.dumps(secret).rstrip("}"), json.dumps(objects["StatefulSet/carillon"]))
        for name in ("Secret/carillon-simulator", "Secret/carillon-check"):
            account = json.loads(base64.b64decode(objects[name]["data"]["service-account.json"]))
            self.assertEqual(account["project_id"], "carillon-simulator")
        before, after = (found["Deployment/carillon-simulator"]["spec"]["template"] for found in (render(), objects))
        self.assertNotEqual(before["metadata"]["annotations"], after["metadata"]["annotations"])

    def test_phones_have_their_own_service_and_keys(self) -> None:
        self.assertNotIn("phones", settings()["this_node"])
        key = {"algorithm": "ES256", "existingSecret": "jwt", "secretKey": "public"}
        phones = {"enabled": True, "keys": {"ride": [key]}, "ingress": {"enabled": True, "host": "phones.example"}}
        objects, actual = render(**EVERYTHING, phones=phones), settings(**EVERYTHING, phones=phones)
        self.assertEqual(actual["this_node"]["phones"], "tcp://*:7771")
        self.assertEqual(actual["app"]["ride"]["phone_keys"], ["ES256=/etc/carillon/secrets/ride.phone-0"])
        self.assertIn('{"key": "public", "path": "ride.phone-0"}', json.dumps(objects["StatefulSet/carillon"]))
        self.assertEqual([port["port"] for port in objects["Service/carillon-phones"]["spec"]["ports"]], [7771])
        for name, port in (("carillon", "http"), ("carillon-phones", "phones")):
            backend = objects[f"Ingress/{name}"]["spec"]["rules"][0]["http"]["paths"][0]["backend"]
            self.assertEqual(backend["service"], {"name": name, "port": {"name": port}})

    def test_the_clouds_check_ready(self) -> None:
        key = {"algorithm": "HS256", "existingSecret": "jwt", "secretKey": "current"}
        ingress = {"enabled": True, "host": "push.example"}
        phones = {"enabled": True, "keys": {"cricket": [key]}, "ingress": ingress}
        values = {"ingress": ingress, "phones": phones, "tls": {"existingSecret": "tls"}}
        path, config = "alb.ingress.kubernetes.io/healthcheck-path", "cloud.google.com/backend-config"
        on_gke = "--api-versions=cloud.google.com/v1/BackendConfig"
        self.assertNotRegex(json.dumps(render(**values)), "(?i)backend-?config")
        objects = render_anew(json.dumps(values), on_gke)
        for name, kind in (("carillon", "HTTPS"), ("carillon-phones", "HTTP")):
            self.assertEqual(objects[f"Ingress/{name}"]["metadata"]["annotations"][path], "/ready")
            linked = json.loads(objects[f"Service/{name}"]["metadata"]["annotations"][config])["default"]
            check = objects[f"BackendConfig/{linked}"]["spec"]["healthCheck"]
            self.assertEqual(check, {"type": kind, "requestPath": "/ready"})

        own = {config: '{"default":"own"}', "alb.ingress.kubernetes.io/success-codes": "401"}
        objects = render_anew(json.dumps({"ingress": ingress, "service": {"annotations": own}}), on_gke)
        self.assertEqual(objects["Service/carillon"]["metadata"]["annotations"], own)
        self.assertNotIn(path, objects["Ingress/carillon"]["metadata"]["annotations"])
        self.assertNotIn("BackendConfig/carillon", objects)

    def test_values_reach_the_configuration_unchanged(self) -> None:
        actual = settings(**EVERYTHING)
        self.assertEqual(repr(actual["limits"]["device_tokens"]), "20000000")
        self.assertEqual(actual["producer"]["server"]["prefixes"], ['a"\\\n<é'])
        self.assertEqual(actual["log"]["level"], "debug")
        self.assertEqual(actual["network"]["proxy"], "http://proxy.example:3128")
        self.assertEqual([app["environment"] for app in actual["app"].values()], ["production", "simulator"])

    def test_tokens_follow_the_sections(self) -> None:
        objects = render(config={"producer": {"server": None}, "reader": {"wall": {}}})
        self.assertEqual(set(objects["Secret/carillon-tokens"]["data"]), {"admin.ops", "reader.eyes", "reader.wall"})

    def test_existing_secrets_render_reproducibly(self) -> None:
        values = {"apps": {"ride": RIDE}, "keys": {"existingSecret": "k", "adminToken": {"existingSecret": "t"}}}
        objects = render(**values)
        self.assertEqual(objects, render_anew(json.dumps(values)))
        self.assertEqual([name for name in objects if "Secret" in name or "simulator" in name], [])

    def test_invalid_values_are_named(self) -> None:
        for name, values in {
            "replicaCount": {"replicaCount": 2},
            "keep": {"backup": {"keep": 0}},
            "replicas": {"replicas": 5},
            "teamId": {"apps": {"ride": {"bundleId": "com.example.ride"}}},
            "fcm.*existingSecret": {"apps": {"ride": RIDE | {"fcm": {}}}},
            "perMinute": {"apps": {"ride": RIDE | {"fcm": {"existingSecret": "firebase", "perMinute": 1}}}},
            "keys.adminToken": {"keys": {"existingSecret": "keys"}},
            "config.admin.ops": {"config": {"admin": {"ops": None}}},
            "ingress.host": {"ingress": {"enabled": True}},
            "proxy.existingSecret": {"proxy": {"url": "http://user:password@proxy.example"}},
            "terminationGracePeriodSeconds": {"shutdownDelaySeconds": 50},
        }.items():
            with self.subTest(name), self.assertRaisesRegex(RuntimeError, name):
                render(**values)


if __name__ == "__main__":
    unittest.main()
