"""Records how a plan was built, so that it can be rebuilt from fresh state.

A plan's recipe is the planning function together with the arguments that it was called with.
"""

import time
from collections.abc import Callable, Hashable, Mapping
from contextvars import ContextVar
from dataclasses import replace
from functools import wraps
from typing import Any, cast

from nasclustergui.core.clock import wall_time
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Recipe

_plan_time: ContextVar[float | None] = ContextVar("plan_time", default=None)


def plan_time() -> float:
    """Return the Unix time for names in a plan, such as "….before-20240131".

    It stays the same when the plan is rebuilt.
    """
    at = _plan_time.get()
    return wall_time() if at is None else at


def build_plan(recipe: Recipe) -> Plan:
    """Build the plan from a recipe, with `plan_time` fixed to the recipe's time."""
    token = _plan_time.set(recipe.planned_at)
    try:
        return replace(recipe.plan_function(*recipe.args, **recipe.kwargs), rebuild_recipe=recipe)
    finally:
        _plan_time.reset(token)


def with_steps_of_chained_plans(plan: Plan) -> Plan:
    """Return the plan for display, extended by the steps of all follow-up plans as they would be built now."""
    steps = list(plan.steps)
    last = plan
    while last.follow_up_recipe is not None:
        last = build_plan(last.follow_up_recipe)
        steps += last.steps
    return replace(plan, steps=tuple(steps), follow_up_recipe=None)


def rebuildable_from_fresh_state[**P](function: Callable[P, Plan]) -> Callable[P, Plan]:
    """Decorate a pure planning function so that its plans carry their recipe and can be rebuilt from fresh state."""

    @wraps(function)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> Plan:
        return build_plan(Recipe(function, args, kwargs, plan_time()))

    return wrapper


class Replanner:
    """Rebuilds one plan from fresh state, in a worker thread.

    Data that several of its inputs share is read only once.
    """

    def __init__(self, readers: Mapping[type, PlanInputReader], job: Job) -> None:
        """`readers` maps each type of state to a function that re-reads it.

        Arguments of other types are kept as they are.
        """
        self._readers = readers
        self.job = job
        self._cache: dict[Hashable, object] = {}

    def __call__[T](self, old: T) -> T:
        """Return the current version of a planning argument.

        Raises NasError if it is unavailable or gone, and Cancelled.
        """
        if isinstance(old, Plan):
            return cast(T, self.replan(old))
        if type(old) is tuple:
            return cast(T, tuple(self(argument) for argument in cast(tuple[object, ...], old)))
        reader = self._readers.get(type(old))
        return old if reader is None else cast(T, reader(old, self))

    def read_cached[T](self, key: Hashable, read: Callable[[Job], T]) -> T:
        """Return the result of `read`, calling it only once per key."""
        if key not in self._cache:
            self._cache[key] = read(self.job)
        return cast(T, self._cache[key])

    def replan(self, plan: Plan) -> Plan:
        """Rebuild the plan, or return it unchanged if it has no recipe.

        Raises NasError or whatever the planning function raises.
        """
        recipe = plan.rebuild_recipe
        if recipe is None:
            return plan
        args = tuple(self(argument) for argument in recipe.args)
        kwargs = {name: self(argument) for name, argument in recipe.kwargs.items()}
        fresh_recipe = replace(recipe, args=args, kwargs=kwargs, inputs_read_at=time.monotonic())
        return build_plan(fresh_recipe).with_author(plan.author)


# Takes an earlier reading and returns the current one. Raises NasError, or InvalidInput if the object no longer exists.
PlanInputReader = Callable[[Any, Replanner], object]
