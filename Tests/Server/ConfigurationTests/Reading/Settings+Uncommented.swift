@testable import CarillonConfiguration

extension Settings {
    /// The default file as it is once a user has removed the # before every setting.
    static var uncommentedDefaultFile: String {
        defaultFile.replacing(/(?m)^# (\w+ = .+)$/) { $0.output.1 }
    }
}
