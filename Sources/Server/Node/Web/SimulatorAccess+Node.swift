import CarillonAPI
import CarillonConfiguration
import CarillonGateway
import CarillonPages
import CarillonWeb
import Loops
import Wire

extension SimulatorAccess {
    /// Gives the console access to the simulated phones; nil if `control` is nil or no app sends to the simulator.
    /// `rules` are the gateway's current settings.
    init?(_ settings: Settings, _ rules: Lock<GatewaySettings>, control: Control?) {
        let apps: [AppSettings] = settings.apps.filter { $0.environment == .simulator }
        guard let control, !apps.isEmpty else { return nil }
        let names: [String] = apps.map(\.name)
        self.init(apps: apps.map { .init(name: $0.name, servesAndroid: $0.simulatesAndroid) }, control: control) {
            owner in
            let current: GatewaySettings = rules.withLock { $0 }
            return names.allSatisfy {
                current.showsAllPayloads(of: $0, user: owner.name, role: Role(rawValue: owner.role))
            }
        }
    }
}
