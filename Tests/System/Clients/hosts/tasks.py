"""A Celery app with its broker in the current directory. It queues its own tasks, which write their results there."""

from pathlib import Path

import backend
from celery import Celery, signals

app = Celery(broker="filesystem://")
app.conf.broker_transport_options = {"data_folder_in": "queue", "data_folder_out": "queue", "polling_interval": 0.05}
app.conf.update(worker_enable_remote_control=False, worker_prefetch_multiplier=100)
Path("queue").mkdir(exist_ok=True)


@app.task
def work(number):
    result = Path(f"{number}.partial")
    try:
        result.write_text(str(backend.work(number)))
    finally:
        result.touch()
        result.rename(f"{number}.result")


@signals.worker_init.connect
def queue_tasks(**_):
    for number in range(backend.settings["tasks"]):
        work.delay(number)
