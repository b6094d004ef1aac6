"""Follows the phone check's instructions on a simulated phone, and answers its questions from the Lock Screen."""

import contextlib
import re
import time

from harness import wait_for


class Person:
    def __init__(self, node, phone, patience_s):
        """`patience_s` is how long to look for something before answering no."""
        self.node, self.phone, self.patience_s = node, phone, patience_s
        self.transcript = ""
        self.earlier_starts = len(self.history())
        self.before_renewal = (0, 0)

    def run(self, *arguments, steps=range(1, 28), **variables):
        """Skips all other steps, and returns the check's exit status and report."""
        user = self.look()["user"]
        report = self.node.directory / f"{user}.md"
        options = ["--user", user, "--report", report, "--rounds", "2", *arguments]
        process = self.node.launch("phone_check.py", *options, **variables)
        while character := process.stdout.read(1):
            self.transcript += character
            if self.transcript.endswith("s to skip] "):
                step = int(re.findall(r"^(\d+)/\d+ ", self.transcript, re.MULTILINE)[-1])
                answer = self.respond(self.transcript.rsplit("\n", 1)[-1]) if step in steps else "s"
                self.transcript += answer + "\n"
                print(answer, file=process.stdin, flush=True)
        return process.wait(), report.read_text()

    def respond(self, text):
        if "[y/n" in text:
            return "y" if self.answer(text) else "n"
        if switch := re.search(r"turn (More Frequent Updates|Live Activities) (on|off)", text):
            field = "activities_enabled" if switch[1] == "Live Activities" else "frequent_updates"
            self.node.control("set-device", device=self.look()["device"], **{field: switch[2] == "on"})
        if "Airplane Mode" in text:
            self.node.control("set-phone", phone=self.phone, online="Turn off" in text)
        if swipe := re.search(r"Swipe card (\d)", text):
            self.use("swipe", activity=self.cards(swipe[1])[0]["activity"])
        if "Remove all cards" in text:
            for name in {card["activity"] for card in self.look()["cards"]}:
                self.use("end", activity=name)
        if "Start card 7" in text:
            self.start_own_card()
        if "Turn the ringer on" in text:
            self.before_renewal = (self.alerts(), self.arrivals())
        if re.search(r"[Oo]pen the app|app open|return to the app", text):
            self.use("open")
            if "for five seconds" in text:
                time.sleep(5)  # As instructed. The app's timer is then due, and `settle` sends its list of cards.
            self.node.settle(self.phone)
        return ""

    def start_own_card(self):
        label = {"activity": f"match/check-{self.look()['device_id']}", "generation": 0}
        self.node.control(
            "start-activity", device=self.look()["device"], app="com.example.cricket",
            attributes_type="MatchAttributes", attributes={"teams": "Card 7", "carillon": label},
            state={"home": 0, "away": 0, "minute": 0, "cheers": 0, "isOver": False},
        )

    def answer(self, question):
        numbers = re.findall(r"(?<= )\d(?=[ ,?])", question)
        if "Excluded from backups" in question:
            return True  # A simulated phone has no files.
        if "Is card" in question:
            wait_for("the start", lambda: self.cards(numbers[0]) or self.look()["starts_dropped"])
            return bool(self.cards(numbers[0]))
        if "a sound" in question:
            alerts, arrivals = self.before_renewal
            return self.sees(lambda: self.arrivals() > arrivals) and self.alerts() > alerts
        if "Did it ring" in question:
            return self.sees(lambda: self.alerts() > self.before_renewal[0])
        if "appeared?" in question or "gone?" in question:
            return self.sees(lambda: bool(self.cards(numbers[0])) == ("appeared?" in question))
        if "a notification" in question:
            return self.sees(lambda: self.look()["notification"])
        if "before this check" in question:
            return self.earlier_starts > int(numbers[0])
        if "exactly one" in question:
            return self.sees(lambda: len(self.cards(numbers[0])) == 1)
        if "Full time" in question:
            return self.sees(lambda: [card["state"]["isOver"] for card in self.cards(numbers[0])] == [True])
        score = int(re.search(r"show (\d+):0", question)[1])
        return self.sees(lambda: all([card["state"]["home"] for card in self.cards(n)] == [score] for n in numbers))

    def sees(self, condition):
        with contextlib.suppress(TimeoutError):
            wait_for("the Lock Screen", condition, self.patience_s)
        return bool(condition())

    def look(self):
        return self.node.phone(self.phone)

    def cards(self, number):
        return [card for card in self.look()["cards"] if card["attributes"]["teams"] == f"Card {number}"]

    def history(self):
        """Every card that the phone has ever shown."""
        return self.node.control("device", device=self.look()["device"])["activities"]

    def arrivals(self):
        return len(self.history()) + self.look()["starts_dropped"]

    def alerts(self):
        return sum(card["rings"] for card in self.history())

    def use(self, action, **fields):
        self.node.control("use-phone", phone=self.phone, action=action, **fields)
