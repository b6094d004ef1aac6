extension PinnedStory {
    private static let crowdedReturn = """
        phone 0 signs in as alice; phone 0 follows red; a1 starts for user alice with fallback
        a2 starts for user alice; a3 starts for user alice with fallback; a4 starts for user alice
        a5 starts for topic red with fallback; a6 starts for user alice with fallback
        a7 starts for user alice with fallback; after 42 min, phone 0 signs out
        after 29 min, phone 0 signs in as alice; a4 plans states every 500 min
        """

    /// Generated stories, shortened. Most need their delays.
    static let coincidences = [
        PinnedStory(
            "a card without a token is renewed although a full phone has dropped its needless successor",
            on: ["iOS 17, delays 179956717800540"],
            """
            \(crowdedReturn); after 8 h, nothing happens
            """),
        PinnedStory(
            "why blames the missing token of a card whose needless successor was dropped",
            on: ["iOS 17, delays 179956717800540"],
            """
            \(crowdedReturn); after 7 h, nothing happens
            """),
        PinnedStory(
            "why blames no missing token if a short job without a fallback finds Live Activities off",
            on: ["iOS 18, the backend polls, delays 1179955457500222"],
            """
            phone 0 signs in as bruno; phone 0 follows blue; phone 0 turns Live Activities off and then opens the app
            a2 starts for topic blue; after 0 s, a2 ends with an alert
            """),
        PinnedStory(
            "why blames no refusal if a short job finds Live Activities off",
            on: ["iOS 17, the backend polls, delays 1179955457500105"],
            """
            phone 0 signs in as alice; phone 0 turns Live Activities off and then opens the app
            a3 starts for user alice with fallback; after 0 s, a3 ends
            """),
        PinnedStory(
            "a dropped start that is listed as missing while its activity is stale comes with the next event",
            on: ["iOS 18, channel starts do not wake the app, delays 179955457500393"],
            """
            phone 0 signs in as alice; phone 0 follows red; after 0 s, phone 0 follows blue; a1 starts for topic blue
            a2 starts for topic red; a3 starts for topic red; a4 starts for topic blue; a5 starts for user alice
            a6 starts for user alice; a7 starts for topic blue with fallback; after 4 min, a3 ends
            after 6 h, a6 updates with an alert; after 5 h, phone 0 follows blue; after 1 h, a6 updates
            """),
        PinnedStory(
            "a handoff waits for the repeat of a lost start",
            on: ["iOS 17, delays 18000370"],
            """
            phone 0 signs in as a guest; phone 0 follows blue; phone 0 turns Live Activities off
            a2 starts for topic blue in 5 min; after 1 h, phone 0 turns Live Activities on and then opens the app
            after 5 s, a node hands off
            """),
        PinnedStory(
            "a late report of an old end does not close the card of a reused name",
            on: ["iOS 18, delays 18500460"],
            """
            phone 0 signs in as alice; phone 0 follows red; a5 starts for topic red with fallback
            a5 ends with an alert and fallback; phone 0 goes offline for 900 min and then opens the app
            phone 0 opens the app; after 13 h, a5 starts anew for user alice with alerts every 45 min
            after 1 h, nothing happens
            """),
        PinnedStory(
            "a late renewal does not wait on a phone that was never full",
            on: ["iOS 18, delays 18501436"],
            """
            phone 0 signs in as bruno; phone 0 follows red; phone 0 follows blue
            a3 starts for topic blue in 5 min with fallback; a4 starts for topic red with fallback
            after 4 h 51 min 1 s 53 ms, a1 starts for topic blue with fallback; after 1 min 28 s, a3 updates
            after 2 h 9 min 2 s 775 ms, a1 updates; after 44 min, phone 0 unfollows blue
            after 23 min, a2 starts anew for topic red with alerts every 2 min
            after 4 h 26 min 2 s 467 ms, phone 0 follows blue; after 15 min, nothing happens
            """),
        PinnedStory(
            "a reused name's card follows one with a higher instance",
            on: ["iOS 18, delays 18000563"],
            """
            a3 starts for topic blue in 600 min; a3 ends with an alert; after 3 h, a3 starts for topic red
            phone 0 signs in as alice; phone 0 taps Allow; phone 0 follows red; a1 starts for user alice in 5 min
            after 5 h, a3 updates; after 24 h, a3 starts for user alice with fallback
            """),
        PinnedStory(
            "a scheduled start does not let the former user's card stay",
            on: ["Android, delays 18000586"],
            """
            phone 0 signs in as alice; a3 starts for user alice with fallback; phone 0 goes offline for 900 min
            phone 0 signs in as a guest; phone 0 follows red; a3 updates with an alert and fallback
            a3 starts for topic red in 600 min
            """),
        PinnedStory(
            "an idle activity ends once its scheduled start is erased",
            on: ["iOS 17, delays 18001063"],
            """
            phone 0 signs in as alice; phone 0 follows blue; a2 starts for topic blue in 5 min
            after 2 h, a2 starts for user bruno in 600 min with fallback; after 6 h 34 min, bruno is erased
            after 0 s, phone 0 taps Allow
            """),
        PinnedStory(
            "a token's change of hands outlasts a crash",
            on: ["iOS 17, delays 19000704"],
            """
            phone 0 taps Allow; phone 0 signs in as a guest; phone 0 follows red; phone 0 signs in as alice
            a1 starts for topic red in 100 min; after 2 h, phone 0 is given to bruno by the backend
            after 0 s, a node crashes; a1 updates with an alert and fallback
            """),
        PinnedStory(
            "a repeated end does not undo a swipe",
            on: ["iOS 17, delays 19000724"],
            """
            phone 0 signs in as a guest; phone 0 follows blue; a2 starts for topic blue in 5 min
            after 1 h, phone 0 swipes a2 away; phone 0 terminates the app
            phone 0 goes offline for 2 min and then opens the app
            after 10 min, phone 0 is given to bruno by the backend
            after 1 h, phone 0 turns Live Activities off and then opens the app; a2 updates with an alert and fallback
            """),
        PinnedStory(
            "a start for a token that has just been replaced is repeated",
            on: ["iOS 17, delays 19001647"],
            """
            phone 0 signs in as alice; a1 starts for topic blue in 5 min with fallback
            after 5 h, phone 0 signs in as bruno; after 0 s, phone 0 follows blue
            after 0 s, phone 0 gets a new start token
            """),
        PinnedStory(
            "a dropped renewal is repeated although another card has stopped first",
            on: ["iOS 18, channel starts do not wake the app, delays 20000538"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 0 follows blue
            a2 starts for topic blue with fallback; after 40 s, a4 starts for topic red
            a5 starts for topic red with fallback; a6 starts for topic blue
            after 1 h 56 min, a2 updates with an alert and fallback
            after 1 h 27 min 12 s 54 ms, a3 starts for topic blue in 5 min with fallback
            after 4 h 6 min 828 ms, nothing happens
            """),
        PinnedStory(
            "the end of a replaced run does not block a later use of its name",
            on: ["Android, delays 20500385"],
            """
            phone 0 signs in as alice; phone 0 goes offline for 900 min; a2 starts for user alice with fallback
            after 3 h, a2 starts anew for topic red
            after 20 h 17 min 21 s 749 ms, a2 starts for user alice with fallback
            """),
        PinnedStory(
            "a guest's swipe holds against a renewal that arrives after the sign-in",
            on: ["iOS 17, delays 20501511"],
            """
            phone 0 signs in as a guest; phone 0 follows blue; a6 starts for topic blue
            after 3 h 22 min 16 s 257 ms, phone 0 goes offline for 900 min and then opens the app
            phone 0 swipes a6 away; after 4 h 6 min 47 s 838 ms, phone 0 signs in as alice; phone 0 taps Allow
            """),
        PinnedStory(
            "a dropped renewal does not wait for its next attempt once the old card has stopped",
            on: ["iOS 17, iOS 18, channel starts do not wake the app, delays 20003163"],
            """
            phone 0 taps Allow; after 0 s, phone 0 follows red; after 0 s, phone 0 follows blue
            phone 1 signs in as a guest; after 0 s, phone 1 taps Allow; after 0 s, phone 1 follows red
            after 0 s, phone 1 follows blue; a1 starts for user alice; a2 starts for user alice
            a3 starts for user alice with fallback; a4 starts for user alice; a5 starts for user alice with fallback
            a6 starts for topic red; phone 0 reinstalls the app as a guest with the same tokens
            after 2 h, phone 1 is given to alice by the backend; after 5 min, a1 updates; a2 updates
            after 11 min, a1 updates with an alert and fallback; a2 updates with an alert
            a3 updates with an alert and fallback; a4 updates with an alert and fallback
            a5 updates with an alert and fallback; a6 updates; after 6 h 27 min, a6 updates; after 0 s, a node crashes
            after 18 min, a6 updates with an alert and fallback; after 36 min, a2 ends with an alert
            after 28 min, nothing happens
            """),
        PinnedStory(
            "a new owner does not repeat an inherited Android card",
            on: ["Android, delays 20003862"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 0 follows blue
            a1 starts for topic red with fallback; a4 starts for topic blue; phone 0 signs in as alice
            after 0 s, phone 0 follows blue; a node hands off
            """),
        PinnedStory(
            "a forgotten sign-out does not block a later start after a crash",
            on: ["iOS 17, iOS 18, delays 20003384"],
            """
            phone 0 signs in as bruno; phone 0 follows red; phone 1 signs in as alice
            a2 starts for topic red in 5 min; after 1 h 1 min, phone 1 follows red; phone 0 signs out
            phone 0 signs in as bruno; after 7 h, a2 updates with an alert and fallback; after 7 h, a node crashes
            after 2 min, a2 starts for user bruno with fallback
            """),
        PinnedStory(
            "a swipe holds although it is reported only after the time limit",
            on: ["iOS 17, delays 20003877"],
            """
            phone 0 signs in as alice; a1 starts for user alice; phone 0 terminates the app
            phone 0 goes offline for 900 min and then opens the app; phone 0 swipes a1 away
            after 37 min, phone 0 unmutes everything; a1 updates; after 7 h 27 min 952 ms, nothing happens
            """),
        PinnedStory(
            "a former user's start that arrives after the end leaves no card",
            on: ["iOS 18, iOS 18, iOS 17, delays 20503036"],
            """
            phone 0 signs in as a guest; phone 1 taps Allow; after 3 min, phone 1 signs in as bruno
            phone 1 opens the app; a4 starts for topic blue in 100 min with fallback; phone 2 opens the app
            phone 1 goes offline for 900 min and then opens the app; after 2 min, phone 0 opens the app
            after 2 min, a4 updates with an alert and fallback; phone 1 follows blue; phone 1 opens the app
            after 2 min, phone 1 opens the app; after 3 min, phone 1 signs in as a guest
            after 2 min, phone 2 taps Allow; phone 2 follows red; after 2 h, a4 starts for user bruno with fallback
            phone 0 restarts a1; a4 plans alerts every 2 min and an end
            phone 0 goes offline for 10 min and then opens the app; after 14 min, nothing happens
            """),
        PinnedStory(
            "a start that overtakes the response to a sign-in keeps its card",
            on: ["iOS 17, three nodes, delays 20504095"],
            """
            phone 0 signs in as bruno; a2 starts anew for user alice with reminders every 500 min
            phone 0 is signed out by the backend; phone 0 signs in as a guest; after 800 ms, phone 0 signs in as alice
            """),
        PinnedStory(
            "an inherited card without a token keeps its place on a full phone",
            on: ["iOS 17, delays 20004756"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 0 follows blue
            a1 starts for topic red with fallback; a2 starts for user alice with fallback; a3 starts for topic blue
            a4 starts for topic red with fallback; a5 starts for user alice; phone 0 signs in as alice
            a3 is ended for alice; a3 is restarted for alice
            """),
        PinnedStory(
            "a new owner removes a former user's card despite a scheduled start",
            on: ["Android, delays 20005147"],
            """
            phone 0 goes offline for 900 min and then opens the app; a1 starts for user alice
            a1 starts for topic blue in 100 min with fallback; a node crashes; phone 0 signs in as alice
            phone 0 signs in as bruno; phone 0 follows blue
            """),
        PinnedStory(
            "a card that the app drops just after the backend has moved its token is started",
            on: ["iOS 17, delays 20505526"],
            """
            phone 0 signs in as a guest; phone 0 taps Allow; phone 0 follows red
            after 2 min, phone 0 signs in as bruno; after 1 h, a2 starts anew for topic red
            a2 starts for user alice with fallback; after 2 min, phone 0 is given to alice by the backend
            after 600 ms, phone 0 opens the app
            """),
        PinnedStory(
            "An Android guest signs in while a start is in flight",
            on: ["iOS 18, Android, iOS 18, delays 22000602"],
            """
            phone 0 signs in as alice; phone 0 taps Allow; phone 1 signs in as a guest; phone 1 follows red
            phone 1 follows blue; phone 2 signs in as alice; after 0 s, phone 2 taps Allow
            after 0 s, phone 2 follows red; after 0 s, phone 2 follows blue; a1 starts for topic blue with fallback
            after 1 min 20 s, a3 starts for topic red with fallback
            after 1 min 30 s, a4 starts for user alice with fallback
            after 2 h 3 min 8 s 606 ms, phone 0 gets a new start token
            after 2 min, a2 starts for user alice in 100 min with fallback; after 7 min, phone 2 opens the app
            after 100 ms, a3 updates; after 100 ms, a4 updates; after 100 ms, a5 updates; a2 updates
            phone 1 opens the app; after 1 h 1 min, a1 updates; a3 updates with an alert
            a4 updates with an alert and fallback; after 100 ms, a5 updates with an alert and fallback
            after 400 ms, a2 updates with an alert and fallback; after 2 h, a6 starts for topic blue with fallback
            a1 updates with an alert and fallback; a3 updates; a4 updates; a5 updates
            after 0 s, a6 updates with an alert and fallback; phone 1 unmutes everything
            after 53 min, phone 1 unmutes blue; a5 ends with an alert; phone 1 mutes everything
            phone 1 reinstalls the app as a guest with the same tokens; phone 1 follows blue; a node hands off
            a1 updates with an alert and fallback; a3 updates; after 0 s, a6 updates with an alert
            a2 updates with an alert; after 1 h 14 min, phone 1 is given to bruno by the backend
            after 255 ms, a5 starts for topic blue
            """),
        PinnedStory(
            "The starts that mute a kept card count towards the hourly limit",
            on: ["iOS 18, delays 22000734"],
            """
            a1 starts for topic blue; a3 starts for topic blue with fallback; a6 starts for topic red with fallback
            after 2 min, phone 0 signs in as alice; phone 0 follows red; phone 0 follows blue; phone 0 unfollows red
            after 3 h, phone 0 mutes everything; phone 0 unmutes everything; phone 0 mutes everything
            phone 0 unmutes everything
            """),
        PinnedStory(
            "A late follower's dropped start has no fallback",
            on: ["iOS 18, delays 23500260"],
            """
            phone 0 signs in as alice; phone 0 follows blue; a1 starts for topic red with fallback
            a2 starts for topic blue with fallback; a3 starts for topic red with fallback
            after 20 s, a4 starts for topic blue with fallback; after 20 s, a5 starts for user alice with fallback
            after 20 s, a6 starts for user alice with fallback; after 25 s, phone 0 follows red
            """),
        PinnedStory(
            "A new owner knows that the user returned after the sign-out",
            on: ["iOS 18, iOS 17, delays 23501208"],
            """
            phone 0 signs in as alice; phone 0 follows blue; a2 starts for topic blue; phone 1 signs in as alice
            phone 1 follows blue; phone 1 is signed out by the backend; after 46 min, phone 1 signs in as alice
            phone 1 turns Live Activities off and then opens the app; after 2 h 20 min 11 s, phone 1 follows blue
            after 1 h 59 min 836 ms, a2 updates with an alert and fallback
            after 2 h 38 min 27 s 941 ms, a node hands off
            after 4 h 58 min 4 s 102 ms, a2 updates with an alert and fallback
            """),
        PinnedStory(
            "A new owner knows that no end has reached a card without a token",
            on: ["iOS 18, delays 23001711"],
            """
            phone 0 signs in as alice; phone 0 follows blue; after 1 s, a1 starts for user alice with fallback
            after 2 s, a2 starts for topic blue; after 200 ms, a3 starts for user alice
            after 600 ms, a4 starts for user alice with fallback; after 1 s, a5 starts for topic blue with fallback
            after 2 s, a6 starts for user alice; after 17 s, a1 is ended for alice; a node hands off
            """),
        PinnedStory(
            "A start from before a sign-out arrives after its match",
            on: ["iOS 17, iOS 17, delays 23503597"],
            """
            phone 0 signs in as bruno; after 0 s, phone 0 taps Allow; after 0 s, phone 0 follows red
            after 0 s, phone 0 follows blue; phone 1 signs in as a guest
            phone 0 goes offline for 900 min and then opens the app; after 2 min, a3 starts anew for topic blue
            phone 0 signs in as a guest; a3 ends with an alert; phone 0 signs in as bruno
            """),
        PinnedStory(
            "The next user's start overtakes the response to a sign-in",
            on: ["iOS 17, three nodes, delays 23504191"],
            """
            phone 0 signs in as bruno; phone 0 opens the app; phone 0 goes offline for 900 min
            phone 0 terminates the app; after 2 h, phone 0 signs in as alice
            after 2 h 57 min 24 s 119 ms, a4 starts for user alice with fallback
            after 7 h 13 min 8 s 745 ms, a4 plans reminders every 230 min and an end
            after 5 min, phone 0 unmutes everything; after 2 h 44 min 2 s 82 ms, phone 0 mutes blue
            """),
        PinnedStory(
            "A guest's card from just after a sign-out passes to the next user",
            on: ["iOS 17, delays 23004588"],
            """
            phone 0 signs in as a guest; phone 0 follows red; a4 starts for topic red with fallback
            a4 updates hourly for 20 h; phone 0 signs in as alice; phone 0 signs in as a guest
            after 9 s, phone 0 follows red; after 1 h, phone 0 signs in as bruno; after 6 h, nothing happens
            """),
        PinnedStory(
            "The same holds after a handoff",
            on: ["iOS 17, delays 23004588"],
            """
            phone 0 signs in as a guest; phone 0 follows red; a4 starts for topic red with fallback
            a4 updates hourly for 20 h; phone 0 signs in as alice; phone 0 signs in as a guest
            after 9 s, phone 0 follows red; a node hands off; after 1 h, phone 0 signs in as bruno
            after 6 h, nothing happens
            """),
        PinnedStory(
            "A card that got its token late has run out on a full phone",
            on: ["iOS 17, APNs refuses dead tokens, delays 23005737"],
            """
            phone 0 signs in as alice; phone 0 follows red; phone 0 follows blue; a1 starts for topic blue
            after 20 s, a2 starts for topic red; a3 starts for user alice; a4 starts for topic red with fallback
            a5 starts for user alice with fallback; a6 starts for user alice
            after 2 h 26 min 40 s, a7 starts for user alice with fallback; after 5 min, a1 updates; a2 updates
            a3 updates; a4 updates; a5 updates; after 2 min, a7 updates
            after 3 h 11 min 7 s 283 ms, phone 0 taps Allow
            after 2 h 18 min 233 ms, a5 updates with an alert and fallback
            """),
        PinnedStory(
            "A new owner knows that a repeated start was listed",
            on: ["iOS 17, iOS 18, channel starts do not wake the app, delays 23006076"],
            """
            phone 0 signs in as alice; after 0 s, phone 0 follows red; after 0 s, phone 0 follows blue
            phone 1 signs in as alice; after 0 s, phone 1 follows red; after 0 s, phone 1 follows blue
            a1 starts for topic red with fallback; a2 starts for topic red with fallback
            a3 starts for topic blue with fallback; a4 starts for user alice; a7 starts for user alice with fallback
            phone 0 opens the app; after 0 s, phone 1 opens the app
            after 147 ms, a2 updates with an alert and fallback; after 187 ms, a3 updates with an alert
            a5 starts for user alice with fallback; phone 1 signs in as bruno; a1 updates; a3 updates; a1 updates
            after 1 h 33 min 1 s 399 ms, phone 1 signs in as alice; a node hands off
            """),
        PinnedStory(
            "A new card's list does not replace the one after a new start token",
            on: ["iOS 17, delays 23506116"],
            """
            phone 0 signs in as a guest; after 0 s, phone 0 taps Allow; after 0 s, phone 0 follows red
            a1 starts for topic red; phone 0 turns Live Activities off and then opens the app
            after 900 ms, phone 0 follows blue; a1 updates; after 4 h, phone 0 gets a new start token
            phone 0 turns Live Activities on; phone 0 gets a new start token
            after 900 ms, a4 starts for topic blue with fallback
            """),
        PinnedStory(
            "A crash delays the end that makes room for a restart",
            on: ["iOS 17, delays 23007336"],
            """
            phone 0 signs in as alice; after 0 s, phone 0 taps Allow; after 0 s, phone 0 follows blue
            a2 starts for topic blue; a3 starts for user alice; a4 starts for user alice with fallback
            after 2 min, a6 starts for topic red; a1 starts for topic red with fallback
            after 1 h 41 min 200 ms, a3 updates with an alert and fallback
            after 0 s, a4 updates with an alert and fallback; a5 updates with an alert and fallback
            a6 updates with an alert; after 3 h 2 min, phone 0 goes offline for 45 min and then opens the app
            after 11 min, a1 updates with an alert and fallback; a2 updates with an alert and fallback
            a3 updates with an alert and fallback; a4 updates with an alert; a5 updates; a6 updates
            after 3 h 1 min, a5 updates; a1 updates; a2 updates with an alert; a3 updates with an alert
            a6 updates with an alert and fallback; phone 0 follows red; a2 is restarted for alice
            after 0 s, a node crashes
            """),
        PinnedStory(
            "The user launches the app just as a card arrives",
            on: ["iOS 18, delays 23507988"],
            """
            phone 0 signs in as alice; after 0 s, phone 0 follows red; a2 starts for topic red with fallback
            a2 updates; a node hands off; after 6 h, a1 ends with an alert; after 9 h, phone 0 terminates the app
            after 1 h 1 min, phone 0 opens the app; after 2 min, phone 0 terminates the app
            a1 starts for topic red with fallback; after 1 s, a1 is ended for alice; after 1 s, phone 0 opens the app
            """),
        PinnedStory(
            "A former guest's kept cards make room at their time limit",
            on: ["iOS 17, delays 24001089"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 0 follows blue; a1 starts for topic blue
            a2 starts for topic blue; a3 starts for topic blue with fallback; a4 starts for topic blue with fallback
            a5 starts for topic red with fallback; a6 starts for user alice
            after 1 h 52 min, a1 updates with an alert and fallback; a2 updates; a3 updates with an alert and fallback
            a4 updates with an alert; a5 updates; a6 updates with an alert
            after 4 h 49 min 21 s 726 ms, phone 0 unfollows blue; phone 0 is given to alice by the backend
            after 51 min, nothing happens
            """),
        PinnedStory(
            "A cancelled start does not keep an erased user's activity",
            on: ["iOS 17, delays 25000252"],
            """
            a1 starts for topic red in 100 min; a1 is cancelled
            after 10 min, a1 starts for user alice in 600 min with fallback; alice is erased
            phone 0 signs in as bruno; phone 0 follows red; after 10 h, nothing happens
            """),
        PinnedStory(
            "A kept card is renewed when a later start includes its device",
            on: ["iOS 17, delays 26001142"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 0 follows blue
            a2 starts for topic red with fallback
            after 2 min, phone 0 turns Live Activities on and then opens the app
            after 2 h 15 min 3 s, phone 0 unfollows red; after 2 h 22 min 3 s 246 ms, a node crashes
            after 1 h 31 min, a2 starts for topic blue with fallback; after 1 h 53 min 3 s 219 ms, nothing happens
            """),
        PinnedStory(
            "An erasure keeps the end of another audience's instance",
            on: ["iOS 17, Android, delays 29005336"],
            """
            phone 0 signs in as a guest; phone 0 follows red; phone 1 signs in as alice
            a2 starts for topic red in 5 min with fallback; after 2 h, a2 starts for user alice with fallback; a2 ends
            after 8 min, a2 starts for user bruno in 100 min; a2 is cancelled; alice is erased
            """),
        PinnedStory(
            "A later start does not reach a phone whose card has passed to another user",
            on: ["iOS 18, channel starts do not wake the app, delays 29005667"],
            """
            phone 0 signs in as a guest; phone 0 taps Allow; a3 starts for user alice with fallback
            phone 0 follows blue; phone 0 signs in as alice; phone 0 is given to bruno by the backend
            a3 starts for topic blue with fallback; a3 updates with an alert
            """),
        PinnedStory(
            "A new start token goes before an unsent follow",
            on: ["iOS 18, APNs refuses dead tokens, delays 29504933"],
            """
            phone 0 signs in as alice; after 0 s, phone 0 follows red; after 100 ms, phone 0 goes offline for 10 min
            a1 starts for topic red with fallback; after 6 h, phone 0 gets a new start token
            """),
        PinnedStory(
            "A renewed card's token comes with the guest's sign-in",
            on: ["iOS 18, Android, iOS 17, split at 1, three nodes, delays 29505879"],
            """
            after 0 s, phone 0 signs in as alice; after 0 s, phone 0 follows red; after 0 s, phone 0 follows blue
            after 0 s, phone 1 signs in as alice; after 0 s, phone 1 follows red
            after 0 s, phone 2 signs in as a guest; phone 2 taps Allow; after 0 s, phone 2 follows red
            after 0 s, phone 2 follows blue; after 300 ms, a1 starts for user alice with fallback
            after 684 ms, a2 starts for user alice with fallback; after 252 ms, a3 starts for topic blue with fallback
            after 130 ms, a4 starts for user alice; after 1 s, a5 starts for user alice
            after 300 ms, a6 starts for user alice with fallback
            phone 1 goes offline for 45 min and then opens the app; after 3 min, a5 updates
            after 0 s, a node hands off; a node crashes
            a6 starts anew for topic red with fallbacks every 500 min and an end
            a1 starts anew for topic red with fallbacks every 2 min and an end; after 2 min, a3 updates
            after 59 min, phone 1 opens the app
            after 11 min, phone 0 turns Live Activities off and then opens the app
            after 11 min, a2 updates with an alert and fallback; a3 updates with an alert
            a4 updates with an alert and fallback; a6 updates with an alert and fallback; a3 is restarted for alice
            a3 updates with an alert; a4 updates with an alert and fallback; a6 updates with an alert
            phone 0 turns Live Activities on and then opens the app; a2 starts anew for topic red
            after 39 min 836 ms, a4 updates; after 200 ms, a6 updates; after 6 min, a4 ends with an alert
            after 7 min, a2 updates; after 68 ms, a3 updates; after 189 ms, a6 updates
            after 1 h 50 min, a6 starts anew for user alice with fallbacks every 2 min
            after 1 h 57 min, a6 ends with an alert; after 7 min, a4 starts for topic red with fallback
            after 7 min, phone 0 swipes a4 away; after 7 min, a4 plans states every 15 min
            after 1 h 25 min, phone 1 opens the app; after 12 min 252 ms, a2 updates
            after 53 min, phone 2 signs in as alice
            """),
        PinnedStory(
            "An Android guest's kept card passes to its user",
            on: ["Android, delays 29506121"],
            """
            phone 0 signs in as a guest; phone 0 follows blue; a2 starts for topic blue in 5 min
            after 5 min, phone 0 unfollows blue; phone 0 signs in as bruno; phone 0 gets a new start token
            phone 0 opens the app; a2 updates with an alert and fallback
            """),
        PinnedStory(
            "The app is terminated between a start and the response to its sign-in",
            on: ["iOS 18, three nodes, delays 29507399"],
            """
            phone 0 signs in as alice; phone 0 taps Allow; a2 starts for user alice in 5 min with fallback
            a3 starts for user alice with fallback; after 11 min, phone 0 signs out; phone 0 signs in as alice
            after 1 s, phone 0 terminates the app
            """),
        PinnedStory(
            "A renewal waits for room and then for the hourly limit",
            on: [
                "iOS 18, iOS 17, iOS 17, APNs refuses dead tokens, channel starts do not wake the app, delays 29507568"
            ],
            """
            phone 0 signs in as alice; after 0 s, phone 0 taps Allow; after 0 s, phone 0 follows red
            after 0 s, phone 0 follows blue; phone 1 signs in as alice; after 0 s, phone 1 follows red
            after 0 s, phone 1 follows blue; after 0 s, phone 2 signs in as alice; after 0 s, phone 2 taps Allow
            after 0 s, phone 2 follows red; after 0 s, phone 2 follows blue
            after 1 min 30 s, a1 starts for user alice; after 1 min 30 s, a2 starts for user alice
            a3 starts for topic red with fallback; a4 starts for user alice
            after 20 s, a5 starts for topic blue with fallback; after 20 s, a6 starts for user alice
            a7 starts for user alice with fallback; after 1 h 54 min 583 ms, a1 updates with an alert and fallback
            after 100 ms, a2 updates with an alert; after 100 ms, a3 updates with an alert and fallback
            after 83 ms, a4 updates with an alert and fallback; after 200 ms, a6 updates with an alert and fallback
            after 0 s, a node crashes; after 1 h 50 min, a1 plans reminders every 2 min
            after 5 min, phone 2 unfollows red; after 10 min, a1 updates; after 8 min, phone 2 follows blue
            after 40 min, phone 2 opens the app; after 7 min, a2 plans reminders every 15 min
            after 55 min, a2 starts for topic blue in 5 min with fallback
            after 1 h 37 min 20 s, a4 plans reminders every 15 min; after 9 min, a4 plans alerts every 30 min
            after 8 min, a5 starts anew for user alice with fallbacks every 15 min; after 1 h 18 min, nothing happens
            """),
        PinnedStory(
            "A sign-in does not report an old card's end again",
            on: ["iOS 17, delays 29000525"],
            """
            a1 starts for topic blue in 5 min; after 7 h, phone 0 signs in as a guest; phone 0 follows blue
            after 1 h 46 min, phone 0 opens the app; after 16 h, phone 0 opens the app; a1 starts for user alice
            phone 0 signs in as alice; after 0 s, phone 0 goes offline for 10 min
            a1 updates with an alert and fallback
            """),
        PinnedStory(
            "A guest's token crosses its sign-in by the backend",
            on: ["iOS 17, iOS 17, Android, split at 1, delays 29501483"],
            """
            phone 0 signs in as a guest; phone 0 follows blue; phone 1 signs in as a guest
            after 0 s, phone 1 taps Allow; after 0 s, phone 1 follows blue; phone 2 signs in as a guest
            phone 2 follows red; phone 2 follows blue; a3 starts for topic red with fallback
            phone 0 goes offline for 2 min and then opens the app; a3 updates with an alert; a3 updates hourly for 4 h
            a node crashes; a3 updates with an alert and fallback; after 6 h, phone 2 follows red
            a3 starts for topic blue with fallback; after 1 s 778 ms, phone 1 is given to bruno by the backend
            """),
    ]
}
