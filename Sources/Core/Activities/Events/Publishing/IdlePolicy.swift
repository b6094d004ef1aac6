package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonRows
import LiveActivity
import Wire

/// Chooses the idle time of an app's events.
package struct IdlePolicy {
    /// The app's idle time; nil if it has none.
    private let usual: IdleTime?
    private let storesIdleTimes: Bool

    package init(for event: PublishInput, context: OwnerContext) {
        storesIdleTimes = context.featureLevel.supports(.idleTimes)
        let isBuiltIn: Bool = context.settings.appsWithBuiltInIdleTime.contains(event.app)
        let seconds: Int32 = context.settings.lifecycles[event.app]?.endAfterIdleSeconds ?? 0
        // A node of 0.10 would make the end final, although nobody has asked for it.
        let mayEndForGood: Bool = isBuiltIn && !storesIdleTimes
        usual = mayEndForGood ? nil : IdleTime(seconds: seconds, source: isBuiltIn ? .builtIn : .setting)
    }

    /// Gives `stored` the automatic end of an event that is due at `dueSeconds`.
    func apply(to stored: inout StoredLifecycle, of event: borrowing PublishInput, dueSeconds: Int64) {
        guard event.event != .end, let idle = idleTime(of: event) else { return }
        stored.idleEndSeconds = dueSeconds + Int64(idle.seconds)
        if storesIdleTimes { stored.idleTime = idle }
    }

    private func idleTime(of event: borrowing PublishInput) -> IdleTime? {
        if let own = event.lifecycle.endAfterIdleSeconds { return IdleTime(seconds: own, source: .call) }
        // Cards join a backend's own channel unseen, so a quiet one may have cards that are minutes old.
        return event.key.kind == .channel ? nil : usual
    }
}
