"""The calls to make, and what the phones must then show. Give each field a value that is not its default."""

from . import admin, devices, events, protocols, put
from .story import Story

STORIES: list[Story] = [story for part in (put, events, devices, protocols, admin) for story in part.STORIES]
