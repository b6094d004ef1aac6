"""A Django site whose view queries its database between calls of module-level clients, over both transports."""

import os
import uuid

import routes
from carillon import Carillon
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.http import JsonResponse
from django.urls import path

clients = [Carillon(app="cricket", **route) for route in routes.both("localhost")]


def order(_, number):
    for client in clients:
        name = f"order/{uuid.uuid4()}"
        client.put(name, {"step": number})
        with connection.cursor() as cursor:
            (step,) = cursor.execute("SELECT %s", [number]).fetchone()
        assert client.state(name).content_state == {"step": step}
    return JsonResponse({"pid": os.getpid()})


settings.configure(
    ROOT_URLCONF=__name__, ALLOWED_HOSTS=["127.0.0.1"], DEBUG_PROPAGATE_EXCEPTIONS=True,
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
)
urlpatterns = [path("<int:number>", order)]
application = get_wsgi_application()
