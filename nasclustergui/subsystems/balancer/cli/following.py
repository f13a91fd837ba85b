"""Handlers for `balancer follow` and `balancer unfollow`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.core.store_kind import StoreKind, require_cluster_store_kind
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.cli.run import run_planner
from nasclustergui.subsystems.balancer.following.plans import plan_follow_service, plan_unfollow_service
from nasclustergui.subsystems.balancer.subsystem import BALANCER


def follow(session: Session, options: Namespace) -> Exit:
    store = StoreKind(options.store or require_cluster_store_kind(session.profile))
    prerequisites = run_query(session, title="", task=session.require_manager(BALANCER).read_follower_prerequisites)
    return run_planner(session, options, plan_follow_service, prerequisites, options.name, options.service, store)


def unfollow(session: Session, options: Namespace) -> Exit:
    return run_planner(session, options, plan_unfollow_service, options.name)
