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
        let apps: [AppSettings] = settings.apps.filter { $0.environment == .simulator && !$0.fcmToGoogle }
        guard let control, !apps.isEmpty else { return nil }
        let names: [String] = apps.map(\.name)
        @Sendable func describe(_ app: String) -> SimulatedPhones.App {
            let linter: PayloadLinter? = Target(app: app, kind: .activity, name: SimulatedPhones.samplePrefix).flatMap {
                try? rules.withLock(\.self).linter(of: $0, user: Question.callers.samples, role: .producer).get()
            }
            return SimulatedPhones.App(name: app, linter: linter)
        }
        self.init(apps: { names.map(describe) }, control: control) { owner in
            let current: GatewaySettings = rules.withLock { $0 }
            return names.allSatisfy {
                current.showsAllPayloads(of: $0, user: owner.name, role: Role(rawValue: owner.role))
            }
        }
    }
}

extension AccessControl.Grant {
    /// The rights of the console's own callers, by name. Samples must not reach a real phone.
    static func ofConsole(_ settings: Settings) -> [(String, Self)] {
        let simulated: [String] = settings.apps.filter { $0.environment == .simulator && !$0.fcmToGoogle }.map(\.name)
        let samples = Self(apps: simulated, prefixes: [SimulatedPhones.samplePrefix], devices: [], starts: [""])
        let devices = Self(apps: ["*"], prefixes: [], devices: [""], starts: [])
        return [(Question.callers.samples, samples), (Question.callers.devices, devices)]
    }
}
