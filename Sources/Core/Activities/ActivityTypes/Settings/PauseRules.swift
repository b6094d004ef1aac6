package import CarillonPrimitives
package import Wire

/// What the apps' pauses mean for their keys (Docs/Decisions/0027). Apps are given by their index.
package struct PauseRules: Sendable {
    /// An alert that a pause has delayed for longer is no news any more.
    private static let alertAgeMax: Int64 = 120_000
    /// For how long after a resume the backlog may still be leaving.
    private static let backlogMilliseconds: Int64 = 900_000
    private static let latecomersMilliseconds: Int64 = 30_000
    /// A backend that was stopped during the pause gets this long to show that its activities still run.
    private static let idleGraceMilliseconds: Int64 = 60_000
    /// How often a held key is looked at when lateness is measured.
    private static let latenessCheckMilliseconds: Int64 = 60_000

    package let all: [AppPause]
    package private(set) var pausedApps: Set<UInt16> = []
    private var resumeTimes: [UInt16: WallTime] = [:]

    package init(_ pauses: [AppPause] = [], appIndex: [String: UInt16] = [:]) {
        all = pauses
        for pause in pauses {
            guard let app = appIndex[pause.app] else { continue }
            if pause.isPaused {
                pausedApps.insert(app)
            } else {
                resumeTimes[app] = pause.resumedAt.map(WallTime.init(milliseconds:))
            }
        }
    }

    package func isPaused(_ app: UInt16) -> Bool { !pausedApps.isEmpty && pausedApps.contains(app) }

    /// Whether an alert has waited so long for a resume that it is left out. A settled event goes only to latecomers,
    /// of whom those that have waited are served right after the resume.
    package func silencesAlert(of app: UInt16, dueAt: WallTime, isSettled: Bool, now: WallTime) -> Bool {
        guard now - dueAt > Self.alertAgeMax else { return false }
        let backlog: Int64 = isSettled ? Self.latecomersMilliseconds : Self.backlogMilliseconds
        return isPaused(app) || resumeTimes[app].map { dueAt <= $0 && now < $0 + backlog } == true
    }

    /// Until when a start stays open for the devices that have registered during a pause; nil if there was none.
    package func awaitsLatecomersUntil(_ app: UInt16, now: WallTime) -> WallTime? {
        excusesLatenessUntil(app, now: now).map { $0 + Self.latecomersMilliseconds }
    }

    package func wasResumed(_ app: UInt16, within milliseconds: Int64, now: WallTime) -> Bool {
        resumeTimes[app].map { now < $0 + milliseconds } ?? false
    }

    /// For how much longer a resumed app's activities are spared the automatic end; 0 if they are not.
    package func idleGrace(of app: UInt16, now: WallTime) -> Int64 {
        resumeTimes[app].map { max(0, $0 + Self.idleGraceMilliseconds - now) } ?? 0
    }

    /// The time before which the app's unsent states do not count as late; nil if it has had no pause.
    package func excusesLatenessUntil(_ app: UInt16, now: WallTime) -> WallTime? {
        isPaused(app) ? now + Self.latenessCheckMilliseconds : resumeTimes[app]
    }
}
