/// A story that has shown a fault, in the words of Story+Text.swift. It is played once in each setting.
struct PinnedStory {
    private static let everyPhone = ["iOS 17", "iOS 18, split at 1", "Android"]
    private static let bothSizes = ["iOS 17", "iOS 17, split at 1, device IDs are short"]

    let name: String
    let settings: [String]
    let steps: String

    init(_ name: String, on settings: [String] = everyPhone, _ steps: String) {
        (self.name, self.settings, self.steps) = (name, settings, steps)
    }

    static let all = accounts + topics + limits + plans + coincidences + realPhones

    private static let guestWithCard =
        "phone 0 signs in as a guest; phone 0 taps Allow; phone 0 follows red; a1 starts for topic red"
    private static let aliceFollows = "phone 0 signs in as alice; phone 0 taps Allow; phone 0 follows red"
    private static let fullPhone = ([aliceFollows] + (1...5).map { "a\($0) starts for topic red" }).joined(
        separator: ";")

    private static let realPhones = [
        PinnedStory(
            "an app update loses no card, and undoes no swipe that the app has seen", on: ["iOS 17", "iOS 18"],
            """
            \(aliceFollows); a1 starts for topic red; a2 starts for user alice; phone 0 swipes a2 away
            phone 0 opens the app; phone 0 installs a new build and loses its cards; a1 updates
            phone 0 installs a new build; phone 0 terminates the app; phone 0 swipes a1 away; phone 0 opens the app
            """),
        PinnedStory(
            "a locked phone's only card gets the latest state",
            on: ["iOS 17, phones are locked", "iOS 18, phones are locked", "iOS 17, split at 1, phones are locked"],
            """
            \(aliceFollows); a1 starts for topic red; a1 updates; after 10 min, a1 updates; after 3 s, a node crashes
            after 10 min, nothing happens
            """),
    ]

    private static let plans = [
        PinnedStory(
            "a timeline outlasts a crash, the idle time and a renewal, and ends with its run",
            """
            \(aliceFollows); a1 starts anew for topic red with alerts every 500 min and an end
            after 8 h 19 min 59 s, a node crashes; after 5 min, a1 starts anew for user alice
            a1 plans states every 2 min and an end; after 3 min, a1 plans nothing
            after 5 min, a1 plans reminders every 2 min and an end; after 9 h, nothing happens
            """)
    ]

    private static let accounts = [
        PinnedStory(
            "a former guest who signs out and in hears the start once", on: bothSizes,
            """
            \(guestWithCard); phone 0 signs in as alice; a2 starts for user alice; after 5 s, phone 0 signs out
            after 5 s, phone 0 signs in as alice
            """),
        PinnedStory(
            "so does a user who returns by way of a guest", on: bothSizes,
            """
            \(aliceFollows); a1 starts for user alice; after 5 s, phone 0 signs in as a guest
            after 5 s, phone 0 signs in as alice
            """),
        PinnedStory(
            "a guest's card of a topic that was left stays muted after a sign-in", on: ["Android"],
            """
            \(guestWithCard); phone 0 mutes everything; phone 0 unfollows red; phone 0 signs in as alice
            a1 updates with an alert
            """),
        PinnedStory(
            "a token that becomes overdue does not hide a sign-out", on: ["iOS 17, Android"],
            """
            phone 0 signs in as alice; phone 1 signs in as alice; a1 starts for user alice; phone 0 signs in as bruno
            after 20 min, a1 is ended for alice; phone 0 signs in as alice
            """),
        PinnedStory(
            "a sign-out that lacked its session is repeated when the user returns", on: ["iOS 18"],
            """
            \(aliceFollows); phone 0 terminates the app; phone 0 goes offline for 10 min; a1 starts for topic red
            phone 0 signs out; after 1 h, phone 0 opens the app; phone 0 signs in as alice
            """),
        PinnedStory(
            "a guest's swipe holds if an earlier user reports it", on: ["iOS 17", "iOS 18"],
            """
            \(aliceFollows); a1 starts for topic red; phone 0 signs in as a guest; phone 0 follows red
            phone 0 swipes a1 away; phone 0 signs in as alice; a1 updates; a1 is restarted for alice
            """),
        PinnedStory(
            "a session that the server never hears of changes nothing", on: ["iOS 17"],
            """
            phone 0 signs in as bruno; phone 0 follows red; a1 starts for topic red; phone 0 goes offline for 45 min
            phone 0 reinstalls the app as alice with the same tokens; phone 0 signs in as bruno
            """),
        PinnedStory(
            "a new owner does not repeat a start that the first list has crossed", on: ["Android, delays 12500230"],
            """
            after 3 min, phone 0 signs in as bruno; after 0 s, phone 0 follows red
            after 100 ms, a1 starts for user bruno; a node hands off
            """),
        PinnedStory(
            "an erasure leaves a later end for its user alone", on: ["iOS 18, iOS 17"],
            """
            bruno is erased; phone 0 signs in as bruno; phone 0 follows red; a1 starts for topic red
            a1 is ended for bruno; phone 0 signs out; a node hands off; phone 1 signs in as bruno; phone 1 follows red
            """),
        PinnedStory(
            "a phone that changes its user offline gets the generations of both", on: ["iOS 17"],
            """
            phone 0 signs in as alice; phone 0 goes offline for 60 min and then opens the app
            phone 0 signs in as a guest; phone 0 follows blue; a1 starts for user alice
            after 1 h, a1 starts for topic blue
            """),
        PinnedStory(
            "a guest keeps a card with a token at sign-in", on: everyPhone + ["iOS 17, split at 1"],
            "\(guestWithCard); phone 0 signs in as bruno; a1 updates"),
        PinnedStory(
            "a guest returns after a sign-out",
            """
            phone 0 signs in as a guest; phone 0 follows red; a1 starts for topic red
            phone 0 signs in as alice; phone 0 signs in as a guest; phone 0 follows red
            """),
        PinnedStory(
            "only the part that serves a phone explains its card", on: ["iOS 17, Android, split at 1, delays 135"],
            """
            phone 0 signs in as alice; phone 1 signs in as a guest; a1 starts for user alice with fallback
            phone 1 signs in as alice; phone 1 signs out; phone 1 signs in as alice
            """),
        PinnedStory(
            "a guest's topics do not pass a user who signed out offline",
            """
            phone 0 signs in as a guest; phone 0 follows red; a1 starts for topic red; phone 0 terminates the app
            phone 0 goes offline for 10 min and then opens the app; phone 0 signs in as bruno; phone 0 signs in as alice
            """),
        PinnedStory(
            "a reinstall does not repeat a fallback's alert", on: bothSizes,
            """
            phone 0 turns Live Activities off and then opens the app; phone 0 signs in as bruno
            a1 starts for user bruno with fallback; phone 0 reinstalls the app as bruno with the same tokens
            """),
        PinnedStory(
            "the end of a former user's card spares the guest's", on: ["iOS 17, iOS 18"],
            """
            \(aliceFollows); phone 1 signs in as alice; phone 1 follows red; a1 starts for topic red
            after 5 h, phone 0 signs in as a guest; phone 0 follows red; a1 is ended for alice
            after 150 min, nothing happens
            """),
        PinnedStory(
            "a guest's reinstall does not undo the end of a user's card",
            """
            \(aliceFollows); a1 starts for topic red; a1 is ended for alice; phone 0 signs in as a guest
            phone 0 follows red; phone 0 reinstalls the app as alice with the same tokens
            """),
        PinnedStory(
            "the end of a user's cards covers a phone that was signed out", on: ["iOS 18, iOS 17", "Android, iOS 17"],
            """
            \(aliceFollows); phone 1 signs in as alice; a1 starts for user alice; phone 0 signs out
            a1 is ended for alice; phone 0 signs in as alice
            """),
        PinnedStory(
            "a start from before the sign-in follows a newer one",
            "a1 starts for user alice; after 16 min, a2 starts for user alice; phone 0 signs in as alice"),
        PinnedStory(
            "a start that outlives a sign-out is removed", on: ["iOS 17, every push takes 3 s"],
            "\(aliceFollows); a1 starts for user alice; after 0 s, phone 0 signs in as a guest"),
        PinnedStory(
            "a sign-out removes ended cards", on: ["iOS 18"],
            "\(aliceFollows); a1 starts for topic red; a1 ends; phone 0 signs in as bruno"),
        PinnedStory(
            "a guest whom the backend signs in gets no fallback beside the card", on: bothSizes,
            "\(guestWithCard); phone 0 is given to alice by the backend; a1 updates with an alert and fallback"),
        PinnedStory(
            "a merged account's card belongs to the second user", on: bothSizes,
            """
            \(aliceFollows); a1 starts for topic red; phone 0 is given to bruno by the backend
            after 12 min, a1 updates with an alert and fallback; phone 0 is signed out by the backend
            """),
        PinnedStory(
            "a merged account's card returns after the kit has removed it", on: bothSizes,
            """
            \(aliceFollows); a1 starts for user alice; a1 starts for user bruno
            phone 0 is given to bruno by the backend; phone 0 opens the app
            """),
        PinnedStory(
            "a merged account's card that moves to another part gets no fallback", on: ["iOS 18, split at 1"],
            """
            phone 0 taps Allow; phone 0 signs in as alice; a4 starts for user alice
            phone 0 is given to bruno by the backend; a4 ends with an alert and fallback
            """),
        PinnedStory(
            "an erased user's scheduled start does not delay the idle end", on: ["iOS 17"],
            """
            \(aliceFollows); a1 starts for user alice; a1 starts for user bruno in 600 min
            after 7 h, bruno is erased; after 70 min, nothing happens
            """),
        PinnedStory(
            "an erasure leaves nothing of a former guest", on: bothSizes,
            "\(guestWithCard); phone 0 signs in as alice; alice is erased"),
    ]

    private static let topics = [
        PinnedStory(
            "A card on a channel is muted when only a start for its user still includes it",
            on: ["iOS 18", "iOS 18, split at 1"],
            """
            phone 0 signs in as alice; phone 0 follows blue; a1 starts for topic blue; a1 starts for user alice
            phone 0 unfollows blue and ends its cards; phone 0 mutes everything; a1 updates with an alert
            """),
        PinnedStory(
            "a card beside its successor does not make a phone crowded", on: ["iOS 17"],
            """
            \(aliceFollows); a1 starts for user alice; a2 starts for topic red; after 7 h, a1 updates; a2 updates
            phone 0 unfollows red; after 40 min, phone 0 follows red; after 18 min 10 s, a1 updates
            """),
        PinnedStory(
            "a swipe counts although the app has yet to miss the card of the run before", on: ["iOS 18"],
            """
            \(aliceFollows); a1 starts for topic red; phone 0 opens the app; after 5 min, a1 ends
            phone 0 terminates the app; after 10 h, a1 starts for topic red; after 1 s 500 ms, phone 0 swipes a1 away
            """),
        PinnedStory(
            "the end of a guest's card is no swipe of the user",
            "\(guestWithCard); phone 0 unfollows red and ends its cards; phone 0 signs in as alice; phone 0 follows red"
        ),
        PinnedStory(
            "a scheduled start does not keep the card of an ended topic",
            """
            \(aliceFollows); phone 0 follows blue; a1 starts for topic red; a1 starts for topic blue in 100 min
            phone 0 unfollows red and ends its cards
            """),
        PinnedStory(
            "a restart lifts the swipe of a phone that follows afterwards",
            """
            \(aliceFollows); a1 starts for topic red; phone 0 unfollows red; phone 0 swipes a1 away
            phone 0 restarts a1; phone 0 follows red
            """),
        PinnedStory(
            "a start for an unmuted topic unmutes the card", on: ["iOS 18"],
            """
            \(aliceFollows); phone 0 follows blue; a1 starts for topic red; phone 0 mutes red
            a1 starts for topic blue; a1 updates with an alert
            """),
        PinnedStory(
            "a muted card is replaced once", on: ["iOS 18"],
            "\(aliceFollows); a1 starts for topic red; phone 0 mutes red; a1 updates with an alert"),
    ]

    private static let limits = [
        PinnedStory(
            "A relayed list is overtaken by the next one",
            on: ["iOS 18, iOS 17, split at 1, three nodes, delays 31000887"],
            """
            phone 0 signs in as a guest; after 0 s, phone 0 follows blue; after 0 s, phone 1 signs in as alice
            after 0 s, phone 1 follows red; after 2 s, a1 starts for topic red; after 100 ms, a2 starts for topic blue
            after 1 s, a3 starts for user alice with fallback; after 800 ms, a4 starts for topic red
            after 500 ms, a5 starts for topic red with fallback; after 2 s, a6 starts for user alice with fallback
            a7 starts for topic blue with fallback; a2 updates with an alert; phone 0 opens the app
            phone 0 opens the app; phone 1 gets a new start token; phone 0 mutes everything
            after 1 s 727 ms, phone 0 unmutes everything
            """),
        PinnedStory(
            "An Android card gets updates while its repeated start waits for the hourly limit",
            on: ["Android, delays 30502482"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 0 follows blue
            a1 starts for user alice with fallback; a2 starts for user alice; a3 starts for topic red with fallback
            a4 starts for topic blue with fallback; a6 starts for topic blue; after 2 min, phone 0 signs in as alice
            after 100 ms, a node crashes; a3 updates
            """),
        PinnedStory(
            "a swipe holds if Live Activities are turned off just after the next launch", on: ["iOS 17", "iOS 18"],
            """
            phone 0 signs in as alice; a1 starts for user alice; phone 0 swipes a1 away; phone 0 terminates the app
            phone 0 opens the app; after 3 s, phone 0 turns Live Activities off and then opens the app
            phone 0 turns Live Activities on and then opens the app
            """),
        PinnedStory(
            "a full phone gets fallbacks, and the card when it has room", on: ["iOS 17", "iOS 18"],
            """
            \(fullPhone); a6 starts for topic red with fallback; a6 updates with an alert and fallback
            phone 0 opens the app; a1 ends; a6 updates with an alert
            """),
        PinnedStory(
            "a full phone's token cards are renewed", on: ["iOS 17"],
            """
            \(fullPhone); a6 starts for topic red
            \((1...6).map { "a\($0) updates hourly for 9 h" }.joined(separator: ";")); after 9 h, a1 ends
            """),
        PinnedStory(
            "a new owner knows that an end has made room on a full phone", on: ["iOS 17"],
            """
            \(aliceFollows); \((1...5).map { "a\($0) starts for user alice" }.joined(separator: ";"))
            a1 is restarted for alice; after 30 ms, a node hands off
            a2 is ended for alice; after 30 ms, a node hands off; a6 starts for user alice
            """),
        PinnedStory(
            "a card can be muted after its topic was unfollowed", on: ["iOS 18"],
            """
            \(aliceFollows); a1 starts for topic red; phone 0 unfollows red; phone 0 mutes red
            after 3 min, a1 updates with an alert
            """),
        PinnedStory(
            "a fan who follows while the activity is split hears no start",
            on: ["iOS 17, Android, split at 2, delays 8500099"],
            """
            phone 0 signs in as a guest; phone 1 signs in as a guest; phone 1 follows red
            after 14 h 1 min, a1 starts anew for topic red with states every 2 min
            after 1 h 2 min, phone 0 follows red; after 0 s, phone 1 signs in as alice
            """),
        PinnedStory(
            "a card whose renewal was dropped keeps its place until its own time limit",
            on: ["iOS 18, channel starts do not wake the app, delays 8500116"],
            """
            phone 0 signs in as alice; phone 0 follows red; after 1 s, a1 starts for topic red with fallback
            after 900 ms, a2 starts for topic red with fallback; after 4 s, a4 starts for topic red with fallback
            after 1 s, a5 starts for topic red; after 800 ms, a6 starts for topic red with fallback
            a7 starts for topic red with fallback; after 58 min, a4 ends; after 8 min, a1 updates
            a2 updates with an alert; after 2 min, a5 updates with an alert and fallback; a6 updates
            a7 updates with an alert; after 4 h 36 min 1 s 230 ms, phone 0 restarts a1
            after 2 h 46 min 8 s 556 ms, nothing happens
            """),
        PinnedStory(
            "a dropped renewal waits for room, and is not called lost",
            on: ["iOS 18, channel starts do not wake the app, delays 8000136"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 0 follows blue
            a1 starts for topic red with fallback; a2 starts for topic red with fallback
            after 4 min, a5 starts for topic blue with fallback; a6 starts for user alice with fallback
            after 5 h 40 min 48 s 380 ms, bruno is erased; phone 0 signs in as alice
            after 3 min, a3 starts for topic blue with fallback; after 1 h 38 min 19 s 859 ms, phone 0 opens the app
            after 10 min, a1 updates with an alert
            """),
        PinnedStory(
            "muting counts towards the hourly limit", on: ["iOS 18"],
            "\(aliceFollows); a1 starts for topic red;"
                + String(repeating: "phone 0 mutes red; phone 0 unmutes red;", count: 6)),
        PinnedStory(
            "a list at the end of the background time gets no check", on: ["iOS 18, delays 1000000271620101"],
            """
            phone 0 signs in as alice; after 0 s, phone 0 follows red; after 0 s, phone 0 follows blue
            a1 starts for user alice; a2 starts for topic blue with fallback; a3 starts for user alice with fallback
            a4 starts for topic red; a5 starts for user alice with fallback
            after 20 s, a4 ends with an alert and fallback; after 0 s, a1 plans alerts every 230 min and an end
            """),
        PinnedStory(
            "three idle nodes renew the cards of a full phone",
            on: ["iOS 18, split at 1, three nodes, the backend polls, delays 1000000271120175"],
            """
            phone 0 signs in as alice; phone 0 follows red; a2 starts for topic red with fallback
            after 1 s, a3 starts for user alice; after 2 s, a4 starts for user alice
            after 1 s, a5 starts for user alice; after 1 s, a7 starts for user alice with fallback
            after 17 min, a1 ends; after 9 h, nothing happens
            """),
        PinnedStory(
            "an idle phone that joins late gets the newest state on each card", on: ["iOS 17, phones are idle"],
            """
            a1 starts for user alice; a2 starts for user alice; a1 updates; a2 updates; phone 0 taps Allow
            phone 0 signs in as alice; after 10 min, nothing happens
            """),
        PinnedStory(
            "an idle phone gets the newest state on each card", on: ["iOS 17, phones are idle"],
            """
            \(aliceFollows); a1 starts for topic red; a2 starts for user alice; a3 starts for user alice
            a1 updates; after 100 ms, a2 updates; after 100 ms, a3 updates; after 6 min, a1 ends
            """),
    ]
}
