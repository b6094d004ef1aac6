"""A Django site for gunicorn."""

import backend
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import JsonResponse
from django.urls import path

settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["127.0.0.1"], DEBUG_PROPAGATE_EXCEPTIONS=True)
urlpatterns = [path("<int:number>", lambda _, number: JsonResponse({"pid": backend.work(number)}))]
application = get_wsgi_application()
