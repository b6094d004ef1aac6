import CarillonAPI
import CarillonConfiguration
import CarillonGateway
import CarillonPages
import CarillonWeb
import LiveActivity
import Loops
import Wire

extension SimulatorAccess {
    /// Gives the console access to the simulated phones; nil if `control` is nil or no app sends to the simulator.
    /// `rules` are the gateway's current settings.
    init?(_ settings: Settings, _ rules: Lock<GatewaySettings>, control: Control?) {
        let apps: [AppSettings] = settings.simulatedApps
        guard let control, !apps.isEmpty else { return nil }
        let names: [String] = apps.map(\.name)
        @Sendable func describe(_ app: String) -> SimulatedPhones.App {
            let linter: PayloadLinter? = Target(app: app, kind: .activity, name: SimulatedPhones.samplePrefix).flatMap {
                try? rules.withLock(\.self).linter(of: $0, user: Question.callers.samples, role: .producer).get()
            }
            return SimulatedPhones.App(name: app, linter: linter)
        }
        self.init(apps: { names.map(describe) }, reach: Reach(settings), control: control) { owner in
            let current: GatewaySettings = rules.withLock { $0 }
            return names.allSatisfy {
                current.showsAllPayloads(of: $0, user: owner.name, role: Role(rawValue: owner.role))
            }
        }
    }
}

extension SimulatorAccess.Reach {
    init(_ settings: Settings) {
        let apps: [AppSettings] = settings.simulatedApps
        // With the system's trust store, the simulator's address could be one of Apple's.
        let trustsPublicHosts: Bool = settings.environments[.simulator].caFile.isEmpty
        self.init(
            apps: apps.map { ($0.name, $0.bundleID) },
            hasRealPhones: apps.count < settings.apps.count || trustsPublicHosts)
    }
}

extension Settings {
    /// The apps that send to neither Apple nor Google.
    fileprivate var simulatedApps: [AppSettings] { apps.filter { $0.environment == .simulator && !$0.fcmToGoogle } }
}

extension GatewaySettings {
    /// Lets the Phones page diagnose all its phones on every node each second. `ReportThrottle` bounds what that costs.
    mutating func exemptConsoleFromRateLimit() {
        limits[Question.callers.diagnoses, default: otherLimits].requestsPerSecond = .max
    }
}

extension AccessControl.Grant {
    /// The rights of the console's own callers, by name. Samples must not reach a real phone.
    static func ofConsole(_ settings: Settings) -> [(String, Self)] {
        let simulated: [String] = settings.simulatedApps.map(\.name)
        let samples = Self(apps: simulated, prefixes: [SimulatedPhones.samplePrefix], devices: [], starts: [""])
        let devices = Self(apps: ["*"], prefixes: [], devices: [""], starts: [])
        return [(Question.callers.samples, samples), (Question.callers.devices, devices)]
    }
}
