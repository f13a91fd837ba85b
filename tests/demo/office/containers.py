"""The demo's containers: a stack, two services and a standalone container."""

from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.compose.plans import plan_deploy
from nasclustergui.subsystems.docker.compose.read import read_compose
from nasclustergui.subsystems.docker.subsystem import DOCKER
from tests.lab import images
from tests.lab.cluster import Lab

WIKI = "intranet_wiki"
THUMBNAILS = "thumbnails"
TAGS = ("wiki:4.2", "wiki:4.3", "calendar:2.1", "database:15.5", "thumbnails:3.0", "indexer:1.8.0", "labels:1.4")
INTRANET = """\
services:
  wiki:
    image: wiki:4.2
    ports: [{target: 80, published: 8090, mode: host}]
    environment: {DB_HOST: database, DB_PASSWORD: not-in-the-recording}
    networks: [inside]
    deploy: {replicas: 2, resources: {reservations: {memory: 64M}}}
  calendar:
    image: calendar:2.1
    ports: [{target: 80, published: 8091, mode: host}]
    networks: [inside]
  database:
    image: database:15.5
    volumes: ["tables:/var/lib/database"]
    networks: [inside]
    secrets: [database_password]
    deploy: {placement: {constraints: [node.hostname == node1]}, resources: {reservations: {memory: 256M}}}
networks: {inside: }
volumes: {tables: }
secrets:
  database_password: {file: password}
"""


def register_images() -> None:
    """Add the demo's images to the lab registry. Call this before the lab starts."""
    for tag in TAGS:
        name, _colon, version = tag.partition(":")
        images.IMAGES[name, version] = images.WEB.replace("web ", f"{name} ").format(version=version)


def docker(lab: Lab, *words: str, n: int = 1) -> str:
    return lab.exec(n, "docker", *words, timeout=120).stdout.strip()


def deploy(lab: Lab, session: Session) -> None:
    """Start all containers."""
    stack = read_compose(INTRANET.encode(), "intranet", {}, lambda _name: b"not-in-the-recording")
    plan = plan_deploy(session.require_manager(DOCKER).read(Job("read", unlisted=True)), stack, session.profile.name)
    session.executor.run(plan, Job("run"), typed_confirmation=plan.confirmation_name)
    limits = ("--limit-cpu=0.05", "--limit-memory=64M")
    docker(lab, "service", "create", "--detach", f"--name={THUMBNAILS}", "--replicas=2", *limits, "thumbnails:3.0")
    docker(lab, "service", "create", "--detach", "--name=indexer", "--env=FOLDERS=/mnt/archive", "indexer:1.8.0")
    start_label_printer(lab)


def start_label_printer(lab: Lab) -> None:
    docker(lab, "run", "--detach", "--name=label-printer", "--restart=always", "--publish=6310:80", "labels:1.4", n=4)
